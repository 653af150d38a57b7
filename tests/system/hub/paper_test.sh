#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Sets paper.tex with saved figures and tables, and checks that equal runs give equal figures.
#   paper_test.sh PROGRAM PICTURE    PICTURE.png then shows the page. Needs texlive-latex-base and poppler-utils.
set -euo pipefail
trap 'echo "failed: $BASH_COMMAND" >&2' ERR
program=$(realpath "$1") picture=$(realpath "$2") here=$(dirname "$(realpath "$0")")
if ! command -v pdflatex || ! command -v pdftoppm; then
  echo "skipped: apt-get install texlive-latex-base poppler-utils"
  exit 77
fi
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cd "$scratch"

save() {
  "$program" "${@:2}" --quiet --out "results/$1" >/dev/null
  "$program" report "results/$1" --figures "$1" >/dev/null
}
save run run quickstart --threads 1
save again run quickstart --threads 2
diff -r --exclude='real-time*' run again
save sweep sweep "$here/../../../configs/sweeps/sybil-share.json"
save scale scale star-scaling --nodes 10,100,1000

pdflatex -interaction=nonstopmode -halt-on-error "$here/paper.tex"
pdftoppm -r 130 -png -singlefile paper.pdf "$picture"
grep -q '(1 page' paper.log
[[ -z $(grep Overfull paper.log) ]]
[[ $(pdftotext paper.pdf -) == *'nobody attacks'* ]]  # the legend of a figure is still text

# LaTeX accepts all other tables, too.
printf '\\documentclass{article}\\begin{document}%s\\end{document}' "$(printf '\\input{%s}\\par' ./*/tables/*.tex)" >tables.tex
pdflatex -interaction=batchmode -halt-on-error tables.tex
