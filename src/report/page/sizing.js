// SPDX-License-Identifier: Apache-2.0
// Fills the page of `stakemine plan` for a sweep file.
'use strict';

const unfinished = data.outcome === 'unfinished';
tryToDraw(() => fillHead({title: data.title, kicker: ['plan', plural(data.runs, 'run')],
  story: unfinished ? ['To continue the search, repeat your command with --resume.'] : [], notice: unfinished}));
drawParts(addCardsOfFindings, () => addTradeOff(data.trade_off),
    () => addDetails('All designs that were tried').append(designTable(data.trade_off)), showBelowAnswer);
finishStudy('The sweep file, default values included');
