# SPDX-License-Identifier: Apache-2.0
stakemine_test(NAME learning_test
  SOURCES config_test.cpp data_source_test.cpp file_sources_test.cpp dense_kernels_test.cpp generated_sources_test.cpp make_classification_test.cpp model_contract_test.cpp
          numpy_random_test.cpp parallel_loading_test.cpp placement_test.cpp sparse_files_test.cpp sparse_rows_test.cpp train_test_split_test.cpp training_methods_test.cpp
          training_test.cpp compression_test.cpp csv_preparation_test.cpp final_model_test.cpp participation_rates_test.cpp
          protected_training_test.cpp local_steps_test.cpp users_tables_test.cpp order_of_sums_test.cpp
  LIBRARIES stakemine::learning ZLIB::ZLIB)
