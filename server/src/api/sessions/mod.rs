//! Sessions for operators, by public name. The calls for client applications are in `seats`.

pub(crate) mod list;
pub(crate) mod stream;
pub(crate) mod view;

use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::Api;

pub(super) fn routes() -> OpenApiRouter<Api> {
    OpenApiRouter::default()
        .routes(routes!(list::list_sessions))
        .routes(routes!(stream::stream_sessions))
        .routes(routes!(view::get_session))
        .routes(routes!(view::revoke_session))
        .routes(routes!(view::revoke_own_session))
}
