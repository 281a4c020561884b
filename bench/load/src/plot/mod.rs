//! Draws charts as SVG without a library. `scale` maps values to an axis, `chart` draws, `markup` escapes texts, and
//! `numbers` formats numbers.
//!
//! Linear axes start at zero; logarithmic ones are labelled. Missing values are not drawn. Colours are CSS classes, so
//! that the page can have a light and a dark theme.

mod chart;
mod markup;
mod numbers;
mod scale;

pub(crate) use chart::{Band, Chart, Line, Stroke, Tone};
pub(crate) use markup::escaped;
pub(crate) use numbers::{count, milliseconds, number};
pub(crate) use scale::{Axis, Scale};
