//! Sessions for operators, by public name. The calls for client applications are in `seats`.

pub mod codes;
pub mod list;
pub mod stream;
pub mod view;

use usher_api::Api;
use usher_api::auth::access::Vendor::{Auditor, Support};
use usher_api::auth::access::{own_account, staff};
use usher_api::auth::cost::Cost::{Change, List, Page, Stream};
use usher_api::routes::{Routes, routes};

pub fn routes() -> Routes<Api> {
    Routes::default()
        .protected(routes!(list::list_sessions), staff(Auditor).members(List))
        .protected(routes!(stream::stream_sessions), staff(Auditor).members(Stream))
        .protected(routes!(view::get_session), staff(Auditor).members(Page))
        .protected(routes!(view::revoke_session), staff(Support).admins(Change))
        .protected(routes!(view::revoke_own_session), own_account(Change))
}
