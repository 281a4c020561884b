import { expect, test } from 'vitest';
import { BACKGROUNDS, brandVariables, contrast, linkColour, textColourOn } from './branding';

test('text on a colour is readable', () => {
  for (const colour of ['#0b7a5e', '#ffffff', '#000000', '#ffd400', '#777777', '#ff6600']) {
    expect(contrast(colour, textColourOn(colour))).toBeGreaterThanOrEqual(4.5);
    for (const scheme of ['light', 'dark'] as const) {
      expect(contrast(linkColour(colour, scheme), BACKGROUNDS[scheme])).toBeGreaterThanOrEqual(4.5);
    }
  }
});

test('an invalid colour sets nothing', () => {
  expect(brandVariables('red; background: url(x)')).toEqual({});
  expect(brandVariables(null)).toEqual({});
  expect(brandVariables('#ffd400')).toMatchObject({ '--brand': '#ffd400', '--brand-text': '#000000' });
});
