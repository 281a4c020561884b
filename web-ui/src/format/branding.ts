// The vendor's colour, and a text colour that is readable on it.
import type { CSSProperties } from 'react';

const COLOUR = /^#[0-9a-f]{6}$/;

function luminance(colour: string): number {
  const [red = 0, green = 0, blue = 0] = [1, 3, 5]
    .map((at) => Number.parseInt(colour.slice(at, at + 2), 16) / 255)
    .map((part) => (part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4));
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

/** The contrast ratio of two colours (WCAG 2). */
export function contrast(one: string, other: string): number {
  const [light = 0, dark = 0] = [luminance(one), luminance(other)].sort((a, b) => b - a);
  return (light + 0.05) / (dark + 0.05);
}

/** Black or white, whichever is readable on the colour. */
export const textColourOn = (colour: string) => (contrast(colour, '#ffffff') >= 4.5 ? '#ffffff' : '#000000');

/** The darkest background of light pages, and the lightest of dark ones. */
export const BACKGROUNDS = { light: '#dcdcdc', dark: '#363a3e' };

/** The colour, made darker or lighter until text in it is readable. */
export function linkColour(colour: string, scheme: keyof typeof BACKGROUNDS): string {
  const goal = scheme === 'light' ? 0 : 255;
  const mixed = (share: number) => {
    const parts = [1, 3, 5].map((at) => Number.parseInt(colour.slice(at, at + 2), 16) * (1 - share) + goal * share);
    return `#${parts.map((part) => Math.round(part).toString(16).padStart(2, '0')).join('')}`;
  };
  const steps = Array.from({ length: 20 }, (_, step) => mixed(step / 20));
  return steps.find((step) => contrast(step, BACKGROUNDS[scheme]) >= 4.5) ?? mixed(1);
}

/** The address of an icon for the browser's tab: the first letter of the vendor's name. */
export function letterIcon(name: string, colour?: string | null): string {
  const fill = colour && COLOUR.test(colour) ? colour : '#2f3a44';
  const letter = `&#${name.toUpperCase().codePointAt(0)};`;
  const text = `<text x="16" y="23" text-anchor="middle" font-family="sans-serif" font-size="20" font-weight="bold" fill="${textColourOn(fill)}">${letter}</text>`;
  const svg = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32"><rect width="32" height="32" rx="7" fill="${fill}"/>${text}</svg>`;
  return `data:image/svg+xml,${encodeURIComponent(svg)}`;
}

/** CSS variables for the vendor's colour; empty for an invalid one. */
export function brandVariables(colour: string | null | undefined): CSSProperties {
  if (!colour || !COLOUR.test(colour)) return {};
  return {
    '--brand': colour,
    '--brand-text': textColourOn(colour),
    '--brand-link': `light-dark(${linkColour(colour, 'light')}, ${linkColour(colour, 'dark')})`,
  } as CSSProperties;
}
