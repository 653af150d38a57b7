// SPDX-License-Identifier: Apache-2.0
// Chooses the fields of a config that get a slider in the hub. Each of them has an effect on this network.
'use strict';

const kLatencies = ['1 ms', '5 ms', '25 ms', '100 ms', '250 ms', '1 s'];
const kAssumedLatency = '20 ms';
const kHubBandwidths = ['1 Mbit/s', '2 Mbit/s', '5 Mbit/s', '10 Mbit/s', '20 Mbit/s', '50 Mbit/s', '100 Mbit/s',
                        '1 Gbit/s', '10 Gbit/s'];
const kUploads = ['1 Mbit/s', '5 Mbit/s', '20 Mbit/s', '100 Mbit/s', '1 Gbit/s'];

const typeOf = (choice) => choice?.type ?? choice;
const scaledBy = (factors) => (base) => factors.map((factor) => Number(((base || 1) * factor).toPrecision(2)));
const wholeMultiples = (factors) => (base) => factors.map((factor) => Math.max(1, Math.round(base * factor)));

// The pointer of a quantity, or of the number that sets the size of its distribution.
function pointerOfSize(config, pointer) {
  const key = ['median', 'mean', 'maximum'].find((name) => valueAt(config, pointer)?.[name] !== undefined);
  return key ? `${pointer}/${key}` : pointer;
}

// Whether the size of the group follows from a list or a file, so that another count would be refused.
const hasFixedSize = (group) => Object.values(group)
    .some((value) => Array.isArray(value) || ['csv', 'list'].includes(value?.type));

// [pointer, function from the config's own number to the values of the slider]. Fields that the config lacks get none.
function wantedSliders(config) {
  const groups = [config.miners].flat().map((group) => group ?? {});
  const isHonest = (group) => (typeOf(group.behavior) ?? 'honest') === 'honest';
  const sizeOf = (group) => (isHonest(group) ? group.count ?? 1 : 0);
  const largest = groups.reduce((best, group, i) => (sizeOf(group) > sizeOf(groups[best]) ? i : best), 0);
  const ofLargest = (key) => pointerOfSize(config, `/miners/${largest}/${key}`);
  const usesLink = groups.some((group) => (group.latency ?? null) === null);
  const usesHub = !['all_reduce', 'gossip'].includes(typeOf(config.exchange));
  const latency = usesLink ? pointerOfSize(config, '/network/link/latency') : ofLargest('latency');
  const least = amount(valueAt(config, latency.replace(/maximum$/, 'minimum')));
  const dataNameMiners = typeOf(config.task?.placement) === 'column';
  const attackers = (base) => [1, 2, 4, 8, 16, ...wholeMultiples([0.5, 1.5, 2, 3])(base)];
  return [
    usesHub && ['/network/hub/bandwidth', () => kHubBandwidths],
    [latency, () => kLatencies.filter((value) => !latency.endsWith('maximum') || amount(value) >= least)],
    ['/task/training/local_epochs', () => [1, 2, 5, 10, 20, 50]],
    ['/task/training/learning_rate', scaledBy([0.1, 0.2, 0.5, 1, 2, 5, 10])],
    !dataNameMiners && [`/miners/${groups.findIndex((group) => !isHonest(group))}/count`, attackers],
    !dataNameMiners && isHonest(groups[largest] ?? {}) && !hasFixedSize(groups[largest] ?? {}) &&
        [`/miners/${largest}/count`, wholeMultiples([0.001, 0.01, 0.1, 0.5, 2, 10])],
    !ofLargest('upload').endsWith('maximum') && [ofLargest('upload'), () => kUploads],
    ['/exchange/aggregators', wholeMultiples([0.01, 0.1, 0.5, 2, 4])],
    ['/protocol/deadline', (base) => scaledBy([0.25, 0.5, 2, 4])(base).map((seconds) => `${seconds} s`)],
  ].filter(Boolean);
}

// A stored config has its quantities as numbers in base units. Sliders show them with a unit.
function withUnit(pointer, value) {
  if (typeof value !== 'number') return value;
  if (pointer.includes('/latency')) return `${Number((value * 1e3).toPrecision(12))} ms`;
  if (pointer.includes('/upload')) return `${Number((value / 1e6).toPrecision(12))} Mbit/s`;
  return pointer.endsWith('/deadline') ? `${value} s` : value;
}

// A stored config leaves an unwritten latency out. Only a star assumes one; the paths of other networks have their own.
function valueOrDefault(config, pointer) {
  const value = valueAt(config, pointer);
  if (pointer !== '/network/link/latency' || config.network?.constructor !== Object) return value;
  return value ?? ((config.network.type ?? 'star') === 'star' ? kAssumedLatency : 0);
}

// The sliders with their values. Each list contains the values of the config and of the unchanged config.
function controlsOf(config, unchanged) {
  const indexIn = (value, list) => list.findIndex((other) => amount(other) === amount(value));
  return wantedSliders(config).map(([pointer, valuesFor]) => {
    const [now, base] = [config, unchanged].map((version) => withUnit(pointer, valueOrDefault(version, pointer)));
    if (Number.isNaN(amount(now))) return null;
    const values = [now, base, ...valuesFor(amount(base) || amount(now))]
        .filter((value, i, all) => indexIn(value, all) === i).sort(compareValues);
    const name = fieldName(pointer.replace(/\/median$/, ''), config);
    return {pointer, name, values, own: indexIn(base, values), position: indexIn(now, values)};
  }).filter(Boolean);
}
