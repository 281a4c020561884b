//! Shared by all operations: strict parsing of requests, pagination, and problem documents with a code.
//!
//! This folder does not depend on any resource.

pub mod activation_refusals;
pub mod base_path;
pub mod buffered;
pub mod code;
pub mod cookie;
pub mod counts;
pub mod document;
pub mod email_text;
pub mod extract;
pub mod gap;
pub mod id;
pub mod license_refusal;
pub mod link;
pub mod machine;
pub mod meter;
pub mod middleware;
pub mod ordering;
pub mod page;
pub mod plural;
pub mod problem;
pub mod rejection;
pub mod request_body;
pub mod resource;
pub mod return_to;
pub mod sealed;
pub mod seat_text;
pub mod sharing_refusals;
pub mod sort_key;
pub mod sorted_page;
pub mod suspension;
pub mod text;
pub mod time;
pub(crate) mod trace;
mod unavailable;
