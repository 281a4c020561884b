//! The enums that all subjects share, and that nodes store or send: commands, outcomes, audit events and rows.

pub mod answer;
pub mod audit;
pub mod command;
pub mod meta;
pub mod outcome;
pub(crate) mod reject;
mod rejection;
pub mod row;
pub(crate) mod validate;
