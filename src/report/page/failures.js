// SPDX-License-Identifier: Apache-2.0
// Keeps an error in one part of a page from stopping the others.
'use strict';

// Calls `draw`. If that fails, `showNotice` puts a notice in the place of the part, by default in the page's head.
// The browser still learns of the error, so that `stakemine report --figures` fails.
function tryToDraw(draw, showNotice = (notice) => document.querySelector('header').append(notice)) {
  try {
    draw();
  } catch (error) {
    showNotice(element('p', {class: 'notice failure'},
        `A part of this page could not be drawn, because of a bug in stakemine (${error}). Please report it. ` +
        'The result is not affected.'));
    reportError(error);
  }
}
