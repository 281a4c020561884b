//! The usage that sites report.

pub mod hours;
