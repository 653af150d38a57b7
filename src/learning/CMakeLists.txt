# SPDX-License-Identifier: Apache-2.0
stakemine_module(NAME learning
  SOURCES
    data/column_doubts.cpp
    data/csv_rows.cpp
    data/dataset.cpp
    data/encode_columns.cpp
    data/hidden_statistics.cpp
    data/kept_rows.cpp
    data/libsvm_rows.cpp
    data/make_classification.cpp
    data/numpy_random.cpp data/permute.cpp
    data/row_block.cpp
    data/stored_split.cpp
    model/classifier_scores.cpp
    model/dense_kernels.cpp
    model/evaluate_rows.cpp
    model/holder_scores.cpp
    model/linear_regression.cpp
    model/linear_svm.cpp
    model/model.cpp
    model/multilayer_perceptron.cpp
    model/score_curves.cpp
    model/softmax_regression.cpp
    model/sparse_kernels.cpp
    training/client_sampling.cpp
    training/clipping.cpp
    training/compression.cpp
    training/compressions.cpp
    training/distributed_gradient.cpp
    training/federated_averaging.cpp
    training/local_descent.cpp
    training/local_optimizer.cpp
    training/scaffold.cpp
    training/sparse_draws.cpp
    model/panel_product.cpp
    data/far_numbers.cpp
  SETUP_SOURCES
    config.cpp
    data/column_guesses.cpp
    data/csv_files_source.cpp
    data/csv_profile.cpp
    data/csv_proposal.cpp
    data/csv_source.cpp
    data/data_source.cpp
    data/features.cpp
    data/file_differences.cpp
    data/idx_source.cpp
    data/libsvm_source.cpp
    data/make_blobs_source.cpp
    data/make_classification_source.cpp
    data/make_regression_source.cpp
    data/proposal_sample.cpp
    data/proposal_trial.cpp
    data/repeat_preparation.cpp
    data/test_rows.cpp
    data/text_classes.cpp
    data/train_test_split.cpp
    model/decision_rule.cpp
    model/initial_parameters.cpp
    model/new_rows.cpp
    model/old_formats.cpp
    model/trained_model.cpp
    placement/column.cpp
    placement/coordinator_placement.cpp
    placement/dirichlet.cpp
    placement/iid.cpp
    placement/label.cpp
    placement/placement.cpp
    placement/quantity.cpp
    placement/shares.cpp
    placement/skew.cpp
    task_codecs.cpp
    training/fragments.cpp
    training/participation_rates.cpp
    training/training.cpp
    data/group_guess.cpp
    data/row_groups.cpp
    data/copied_rows.cpp
    data/rating_rows.cpp
    data/libsvm_proposal.cpp
  DEPENDS config core
  LIBRARIES fmt::fmt)
# Allows fused multiply-adds. The order of every sum is explicit in the code and stays the same.
set_source_files_properties(model/dense_kernels.cpp model/panel_product.cpp model/sparse_kernels.cpp
  PROPERTIES COMPILE_OPTIONS "${STAKEMINE_FUSE_PRODUCTS}")
# Square roots of non-negative numbers need no errno; without it, the compiler vectorises the loop.
set_source_files_properties(training/local_optimizer.cpp PROPERTIES COMPILE_OPTIONS -fno-math-errno)
