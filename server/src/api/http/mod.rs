//! Shared by all operations: strict parsing of requests, pagination, and problem documents with a code.
//!
//! This folder does not depend on any resource.

pub(crate) mod base_path;
pub(crate) mod code;
pub(crate) mod cookie;
pub(crate) mod document;
pub(crate) mod email_text;
pub(crate) mod extract;
pub(crate) mod id;
pub(crate) mod middleware;
pub(crate) mod page;
pub(crate) mod problem;
pub(crate) mod rejection;
pub(crate) mod request_body;
pub(crate) mod resource;
pub(crate) mod return_to;
pub(crate) mod sealed;
pub(crate) mod seat_text;
pub(crate) mod secret_text;
pub(crate) mod sorted_page;
pub(crate) mod text;
pub(crate) mod time;
pub(crate) mod trace;
