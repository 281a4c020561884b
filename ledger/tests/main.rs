//! The tests of the ledger. They are one program, so that the random commands and the examples are compiled once.

#![allow(clippy::unwrap_used, reason = "tests may panic")]

mod activations;
mod bounds;
mod branding;
mod combined;
mod counts;
mod documents;
mod examples;
mod explanations;
mod frozen;
mod identity;
mod large;
mod load;
mod loans;
mod lookup;
mod merkle;
mod meters;
mod model;
mod naive;
mod passing_dates;
mod people;
mod permits;
mod provider_scopes;
mod random;
mod reach;
mod released;
mod replay;
mod retention;
mod revocations;
mod sale;
mod script;
mod scripts;
mod shapes;
mod sharing;
mod site;
mod tidy;
mod times;
mod units_model;
mod weights;
mod world;
