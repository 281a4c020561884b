//! The sign-in with a mailed link.

use std::sync::Arc;

use axum::Json as Answer;
use axum::extract::State;
use axum::http::StatusCode;
use axum::http::header::SET_COOKIE;
use axum::response::{IntoResponse, Response};
use ledger::Ledger;
use ledger::actor::Actor;
use ledger::id::{CustomerId, SecretHash};
use ledger::outcome::Rejection;
use ledger::people::{Person, Role};
use serde::{Deserialize, Serialize};
use usher_api::auth::caller::Caller;
use usher_api::auth::lookup_limit::Source;
use usher_api::http::code::Code;
use usher_api::http::email_text::Email;
use usher_api::http::extract::{Json, NoQuery};
use usher_api::http::id::{self, Id};
use usher_api::http::problem::ApiError;
use usher_api::http::return_to::ReturnTo;
use usher_api::http::text::Name;
use usher_api::{Api, Timestamp};
use usher_node::documents::{self, CommitError, ONLY, Transaction};
use usher_notices::mail::{Kind, can_send};
use utoipa::ToSchema;

use super::finish::{MailedLink, SignUp, run_steps};
use super::request::{LinkRequested, mail_later};
use crate::accounts::logins::{Visitor, begin_login, check_second_factor};
use crate::accounts::me;
use crate::accounts::secret_text::{Code6, InvitationText};
use crate::sign_up::opening;
use crate::sign_up::sign_in_link::{Access, Proof, SignInLink};
use crate::sign_up::unopened::{self, LinkSettings};
use crate::state::PeopleApi;

/// How many admins of an account, and licenses of a purchase, a preview names.
const NAMED_MAX: usize = 10;

/// Whether the sign-in with a link is on.
#[derive(Serialize, ToSchema)]
pub(super) struct SignInLinkOptions {
    /// Whether customers' people can ask for a link. This needs an SMTP server.
    by_mail: bool,
    /// Whether a link also gives access to a customer that staff have created or imported, and that has no people yet.
    all_customers: bool,
}

/// Who gets links.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct SignInLinkChange {
    /// Whether a person who can read the mail of a customer's contact address becomes that customer's admin. This
    /// applies to customers that staff have created or imported, and that never had people.
    all_customers: bool,
}

/// What a link does.
#[derive(Serialize, ToSchema)]
pub(super) struct SignInLinkPreview {
    email: String,
    /// The page to open next.
    return_to: String,
    /// `false` if the person signs in with an identity provider. The link can then only add purchases.
    signs_in: bool,
    /// The name of a team that has added this address without confirmation. Signing in removes the address from that
    /// team, and needs `leave_team`.
    leaves_team: Option<String>,
    /// Whether the address has no account yet. `account` is then one more purchase like those in `purchases`, and the
    /// buyer chooses which of them becomes the account.
    opens: bool,
    account: LinkCustomer,
    /// The addresses of up to ten other admins of the account. They could also manage any purchases that are added.
    other_admins: Vec<String>,
    /// Further purchases with this address that have no account. Anyone may have made them, because a buyer can enter
    /// any address.
    purchases: Vec<LinkCustomer>,
}

/// A customer as the preview of a link shows it.
#[derive(Serialize, ToSchema)]
pub(super) struct LinkCustomer {
    id: id::CustomerId,
    name: String,
    /// The product and plan of up to ten licenses.
    licenses: Vec<String>,
    created_at: Timestamp,
}

impl LinkCustomer {
    fn of(ledger: &Ledger, id: CustomerId) -> Option<Self> {
        let customer = ledger.customer(id)?;
        let plans = unopened::licenses(ledger, id)
            .take(NAMED_MAX)
            .filter_map(|license| ledger.plan(license.plan));
        let names = plans.filter_map(|plan| Some(format!("{} {}", ledger.product(plan.product)?.name, plan.name)));
        Some(Self {
            id: Id(id),
            name: customer.name.to_string(),
            licenses: names.collect(),
            created_at: Timestamp(customer.created_at),
        })
    }
}

impl SignInLinkPreview {
    fn of(ledger: &Ledger, proof: Proof) -> Option<Self> {
        let link = proof.link.value;
        let is_other_admin =
            |person: &&Person| matches!(person.role, Role::MemberAdmin(_)) && person.email != link.email;
        let admins = ledger.people_of(proof.account).filter(is_other_admin).take(NAMED_MAX);
        Some(Self {
            other_admins: admins.map(|admin| admin.email.to_string()).collect(),
            email: link.email.to_string(),
            return_to: link.return_to,
            signs_in: !matches!(proof.access, Access::ClaimsOnly(_)),
            opens: matches!(proof.access, Access::Opens(_)),
            leaves_team: proof.access.left_team(ledger),
            account: LinkCustomer::of(ledger, proof.account)?,
            purchases: proof
                .purchases
                .iter()
                .filter_map(|id| LinkCustomer::of(ledger, *id))
                .collect(),
        })
    }
}

/// A request for a link that signs in.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewSignInLink {
    email: Email,
    /// The page to open afterwards. Default: `/`.
    return_to: Option<ReturnTo>,
}

/// A link that signs in.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct LinkLogin {
    /// The part of the link after the `#`.
    secret: InvitationText,
    /// The code from the authenticator app, if the account has a second factor.
    totp: Option<Code6>,
    /// Must be `true` if the preview has `leaves_team`.
    #[serde(default)]
    leave_team: bool,
    /// The id of the preview's `account`, or of one of its `purchases`. Required if the preview has both `opens` and
    /// `purchases`.
    account: Option<id::CustomerId>,
    /// If the preview has `opens`: the new person's name. Default: the name of the purchase.
    name: Option<Name>,
}

/// Get whether people can sign in with a mailed link.
#[utoipa::path(
    get, path = "/sign-in/link", tag = "people",
    responses((status = 200, description = "Whether links are sent.", body = SignInLinkOptions)),
)]
pub(super) async fn get_sign_in_link(State(api): State<PeopleApi>, _: NoQuery) -> Answer<SignInLinkOptions> {
    options(&api)
}

fn options(api: &Api) -> Answer<SignInLinkOptions> {
    Answer(api.cluster().ledger(|ledger| SignInLinkOptions {
        by_mail: can_send(ledger),
        all_customers: LinkSettings::of(ledger).all_customers,
    }))
}

/// Choose whether mailed links also give access to customers that staff have created or imported.
#[utoipa::path(
    put, path = "/sign-in/link", tag = "people", request_body = SignInLinkChange,
    responses((status = 200, description = "Whether links are sent.", body = SignInLinkOptions)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(super) async fn set_sign_in_link(
    State(api): State<PeopleApi>,
    caller: Caller,
    request: Json<SignInLinkChange>,
) -> Result<Answer<SignInLinkOptions>, ApiError> {
    let read = api
        .cluster()
        .ledger(|ledger| documents::get::<LinkSettings>(ledger, ONLY));
    let (mut transaction, all_customers) = (Transaction::default(), request.value.all_customers);
    transaction.put(ONLY, read.map(|read| read.revision), &LinkSettings { all_customers });
    transaction.audit("set_sign_in_links", None);
    caller.commit(&api, &request.bytes, transaction).await?;
    Ok(options(&api))
}

/// Mail a link that signs in, at most three times per hour to one address. Only two kinds of address get a link. One is
/// the confirmed address of a customer's member who has no account at an identity provider. The other is the address of
/// a customer without people. A member whose address is unconfirmed gets a link that resets the password.
#[utoipa::path(
    post, path = "/sign-in/link", tag = "people", request_body = NewSignInLink,
    responses((status = 202, description = "The same response for every address.", body = LinkRequested)),
    extensions(("x-errors" = json!(["FORBIDDEN", "RATE_LIMITED"]))),
)]
pub(super) async fn start_sign_in_link(
    State(api): State<PeopleApi>,
    visitor: Visitor,
    request: Json<NewSignInLink>,
) -> Result<(StatusCode, Answer<LinkRequested>), ApiError> {
    api.limit_links(visitor.source().0, Kind::SignIn, &request.value.email)?;
    api.cluster().barrier().await?;
    if !api.cluster().ledger(can_send) {
        let detail = "This server sends no links for signing in. Use your password.";
        return Err(ApiError::new(Code::Forbidden, detail));
    }
    let NewSignInLink { email, return_to } = request.value;
    Ok(mail_later(&api, "sign-in-link", email, return_to, SignInLink::send))
}

fn answer(link: SignInLink) -> Answer<SignUp> {
    Answer(SignUp {
        email: link.email.to_string(),
        return_to: link.return_to,
    })
}

/// Check a link that signs in without using it.
#[utoipa::path(
    post, path = "/sign-in/link/preview", tag = "people", request_body = MailedLink,
    responses((status = 200, description = "The link is valid.", body = SignInLinkPreview)),
    extensions(("x-errors" = json!(["INVITATION_INVALID", "RATE_LIMITED"]))),
)]
pub(super) async fn preview_sign_in_link(
    State(api): State<PeopleApi>,
    source: Source,
    request: Json<MailedLink>,
) -> Result<Answer<SignInLinkPreview>, ApiError> {
    let proof = Proof::find(&api, source, &request.value.secret).await?;
    let preview = api.cluster().ledger(|ledger| SignInLinkPreview::of(ledger, proof));
    Ok(Answer(preview.ok_or(Rejection::InvitationInvalid)?))
}

/// Applies the buyer's choice of account. With several purchases, the buyer must name one, because a stranger may have
/// made the first.
fn chosen(proof: Proof, account: Option<CustomerId>) -> Result<Proof, ApiError> {
    let has_choice = matches!(proof.access, Access::Opens(_)) && !proof.purchases.is_empty();
    let proof = match account {
        Some(account) => Some(proof.opening(account)).filter(|proof| proof.account == account),
        None => (!has_choice).then_some(proof),
    };
    proof.ok_or_else(|| {
        ApiError::field(
            "account",
            "expected the id of the account or purchase to open, from the link's preview",
        )
    })
}

/// Sign in with a link. It works once; a missing or wrong second factor does not use it up.
#[utoipa::path(
    post, path = "/sign-in/link/finish", tag = "people", request_body = LinkLogin,
    responses((status = 201, description = "The person is signed in. `Set-Cookie` has the login.", body = SignUp)),
    extensions(("x-errors" = json!([
        "INVITATION_INVALID", "CONFLICT", "ALREADY_EXISTS", "SIGN_IN_REFUSED", "TOTP_REQUIRED", "FORBIDDEN", "REQUEST_TOO_LATE", "RATE_LIMITED",
    ]))),
)]
pub(super) async fn finish_sign_in_link(
    State(api): State<PeopleApi>,
    visitor: Visitor,
    request: Json<LinkLogin>,
) -> Result<Response, ApiError> {
    let LinkLogin {
        secret,
        totp,
        leave_team,
        account,
        name,
    } = request.value;
    let proof = Proof::find(&api, visitor.source(), &secret).await?;
    let Proof {
        link, access, account, ..
    } = chosen(proof, account.map(|Id(id)| id))?;
    let person = match access {
        Access::SignsIn(person) if person.password.is_some() => person,
        Access::ClaimsOnly(_) => {
            return Err(ApiError::new(Code::Forbidden, "Sign in with your identity provider."));
        }
        Access::Opens(Some(_)) if !leave_team => {
            let problem = "another team has added this address; send true to leave that team";
            return Err(ApiError::field("leave_team", problem));
        }
        Access::SignsIn(_) | Access::Opens(_) => {
            let invitation = SecretHash::from_bytes(api.draw());
            let (lookup, name) = (api.lookup(), name.map(Arc::from));
            let next = |ledger: &Ledger| {
                Ok(opening::next(
                    ledger,
                    lookup,
                    &link.value,
                    account,
                    name.as_ref(),
                    invitation,
                )?)
            };
            run_steps(&api, Actor::Person(link.value.person), next).await?;
            me::find(&api, link.value.person)?
        }
    };
    let attempt = api.attempt(visitor.source(), &person.email)?;
    let (attempt, totp_step) = check_second_factor(&api, attempt, &person, totp)?;
    attempt.succeeded(&api);
    api.limit_change(person.id)?;
    // Of two concurrent calls, only one can delete the link.
    let mut transaction = Transaction::default();
    transaction.delete(&link);
    match api.worker().commit(transaction).await {
        Err(CommitError::Rejected(Rejection::DocumentChanged)) => return Err(Rejection::InvitationInvalid.into()),
        other => other?,
    }
    let (_, cookie) = begin_login(&api, &visitor, &person, totp_step).await?;
    Ok((StatusCode::CREATED, [(SET_COOKIE, cookie)], answer(link.value)).into_response())
}
