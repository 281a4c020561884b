//! Invalid requests are rejected with the name of the field, and change nothing. The requests are generated from the
//! OpenAPI document, so new operations and fields are tested too.

use ledger::document::Collection;
use ledger::row::Row;
use reqwest::RequestBuilder;
use serde_json::{Map, Value, json};

use crate::people::{PASSWORD, Person};
use crate::support::{Answer, Sold, TestServer, text, until};

/// An operation with a body that it accepts.
struct Operation {
    method: String,
    path: String,
    /// The properties of the body by name, from the OpenAPI document.
    properties: Map<String, Value>,
    required: Vec<String>,
    valid: Map<String, Value>,
    body_is_optional: bool,
}

struct Fixture {
    server: TestServer,
    sold: Sold,
    seat: Value,
    token_id: String,
    provider_id: String,
    /// A person for the calls below `/me`.
    person: Person,
}

/// Whether the leader has processed every mail, and has recorded that.
fn is_outbox_idle(server: &TestServer) -> bool {
    server.server.node().cluster().ledger(|ledger| {
        let documents = |name| ledger.documents(Collection::named(name), None);
        documents("mail_journal").next().is_none()
            && documents("outbox_progress").all(|progress| progress.body.contains(r#""pending":0"#))
    })
}

impl Fixture {
    async fn new() -> Self {
        let server = TestServer::start().await;
        let sold = server.sell(json!({"seats": 5})).await;
        let seat = server.acquire(&sold.key, "laptop-fingerprint").await.expect(200);
        let token = server
            .post("/tokens", json!({"name": "ci", "scope": "admin"}))
            .await
            .expect(201);
        let provider = json!({
            "name": "Acme", "kind": "oidc", "issuer": "https://id.acme.example", "client_id": "usher",
        });
        let provider = server.post("/identity-providers", provider).await.expect(201);
        let person = server.person("ann@example.com", "Ann", "auditor", None).await;
        // The leader processes the invitation's mail in the background, which changes rows.
        until("the outbox to be idle", || async {
            is_outbox_idle(&server).then_some(())
        })
        .await;
        Self {
            server,
            sold,
            seat,
            token_id: text(&token["id"]),
            provider_id: text(&provider["id"]),
            person,
        }
    }

    /// Fills the placeholders of a path with the ids of existing resources.
    fn fill(&self, path: &str) -> String {
        let session = text(&self.seat["session"]);
        let ids = [
            ("/products/", &*self.sold.product),
            ("/plans/", &self.sold.plan),
            ("/customers/", &self.sold.customer),
            ("/licenses/", &self.sold.license),
            ("/sessions/", &session),
            ("/tokens/", &self.token_id),
            ("/identity-providers/", &self.provider_id),
            ("/sites/", "clu_00000000000000000000000000"),
            ("/nodes/", "9"),
            ("/people/", &self.person.id),
            ("/logins/", "lgn_0000000000000000"),
            ("/refusals/", "ref_0000000000000"),
        ];
        let id = ids
            .into_iter()
            .find(|(part, _)| path.contains(part))
            .map_or("unknown", |(_, id)| id);
        path.replace("{id}", id).replace("{shop}", "paddle")
    }

    /// Returns a valid body with every field of this schema.
    fn valid(&self, schema: &str) -> Value {
        let terms = json!({
            "seats": 1, "overage_max": 0, "ttl_seconds": 360, "heartbeat_seconds": 300, "offline": "lenient",
            "grace_seconds": 60, "offline_start": false, "ghosts_max": 1, "sessions_per_holder_max": 1, "holder": "fingerprint", "computers_per_user": 1,
            "entitlements": {"gpu": true}, "borrow_days": 0, "seat": "activation", "offline_for_seconds": 60,
            "check_every_seconds": 10, "free_after_seconds": 600, "moves": 1, "moves_period_seconds": 60,
            "allow_chosen_fingerprints": true, "list_machines": true, "trial_seconds": 60,
            "units": {"cores": {"amount": 8}}, "counted_features": {}, "default_use": {"cores": 1}, "updates_days": 1,
            "falls_back_to": "free", "idle_seconds": 600,
            "meters": {"pages": {"allowance": 1}},
        });
        let with_terms = |own: Value| {
            let mut body = own;
            body.as_object_mut().unwrap().extend(terms.as_object().unwrap().clone());
            body
        };
        // RFC 7517, appendix A.1.
        let key = json!({
            "kty": "EC", "crv": "P-256", "x": "MKBCTNIcKUSDii11ySs3526iDZ8AiTo7Tu6KPAqv7D4",
            "y": "4Etl6SRW2YiLUrN5vfvVHuhp7x8PxltmWWlbbM4IFyM", "kid": "1",
        });
        match schema {
            "AcquireRequest" => json!({
                "license_key": self.sold.key, "hardware_id": "other-fingerprint", "jwt_token": "a.b.c",
                "request_id": "request-1", "replaces": self.seat["session_id"], "client": {"instance": "1"},
                "use": {"cores": 1},
            }),
            "SessionRequest" => json!({"session_id": self.seat["session_id"]}),
            "BatchRequest" => json!({"session_ids": [self.seat["session_id"]], "tokens": true}),
            "NewProduct" => json!({
                "code": "new", "name": "New", "key_prefix": "NEW", "renewal_url": "https://new.example/",
                "download_url": "https://new.example/", "activation_text": "Enter {key}",
            }),
            "ProductChange" => json!({
                "if_version": 1, "name": "New", "renewal_url": "https://new.example/",
                "download_url": "https://new.example/", "activation_text": "Enter {key}",
            }),
            "NewPlan" => with_terms(json!({"product": "coditect", "code": "new", "name": "New"})),
            "PlanChange" => with_terms(json!({
                "if_version": 1, "name": "New", "set_entitlements": {"cpu": true}, "remove_entitlements": ["gpu"],
                "confirm_large_entitlements": true, "archived": false,
            })),
            "NewCustomer" => json!({"name": "New", "email": "a@b.example", "reference": "new"}),
            "CustomerChange" => json!({"if_version": 1, "name": "New", "email": "a@b.example", "reference": "new"}),
            "NewLicense" => json!({
                "plan": "pro", "customer": "crm-1", "seats": 1, "starts_at": "2999-01-01T00:00:00Z",
                "expires_at": "2999-02-01T00:00:00Z", "entitlements": {"gpu": true}, "reference": "second",
                "term_seconds": 60, "term_from": "start", "late_seconds": 1, "updates_until": "2999-01-01",
            }),
            "LicenseChange" => json!({
                "if_version": 1, "plan": "pro", "seats": 1, "entitlements": {"gpu": true}, "set_entitlements": {"cpu": true},
                "remove_entitlements": ["gpu"], "confirm_large_entitlements": true, "late_seconds": 1,
                "updates_until": "2999-01-01", "redeemable": true,
            }),
            "ReasonRequest" => json!({"reason": "because"}),
            "NewExtraSeats" => json!({"if_version": 1, "seats": 1, "until": "2999-01-01T00:00:00Z"}),
            "KeyRotation" => json!({"old_key_until": "2999-01-01T00:00:00Z", "end_sessions": false}),
            "BorrowRequest" => json!({
                "request": "borrow_0", "until": "2999-01-01T00:00:00Z", "email": "a@b.example", "use": {"cores": 1},
                "project": "wing", "system_user": "ann",
            }),
            "OwnLoanRequest" => json!({
                "seat": self.valid("AcquireRequest"), "request": "borrow_0", "days": 1,
                "extends": format!("return_{}", "0".repeat(32)),
            }),
            "ReturnRequest" => json!({"return_code": "return_0"}),
            "SetUpLink" => json!({"secret": "inv_0"}),
            "AssignmentRequest" => json!({"email": "a@b.example"}),
            "NewAssignment" => json!({"email": "a@b.example", "mail": false}),
            "NewToken" => json!({
                "name": "new", "scope": "member", "customer": "crm-1", "expires_at": "2999-01-01T00:00:00Z",
                "shop": "paddle",
            }),
            "NewPerson" => json!({"email": "a@b.example", "name": "New", "role": "member", "customer": "crm-1"}),
            "PersonChange" => json!({
                "if_version": 1, "email": "a@b.example", "name": "New", "role": "member", "customer": "crm-1",
                "disabled": true, "totp": false, "reset_access": false,
            }),
            "NewIdentityProvider" => json!({
                "name": "new", "kind": "oidc", "issuer": "https://id.example", "client_id": "usher", "client_secret": "s",
                "scopes": ["openid"], "self_registration": true, "accept_on_acquire": true, "audience": "coditect",
                "keys": {"keys": [key]}, "trust_email": true, "customer": "crm-1", "groups_claim": "groups",
            }),
            "IdentityProviderChange" => json!({
                "if_version": 1, "name": "New", "client_id": "usher", "client_secret": "s", "scopes": ["openid"],
                "self_registration": true, "accept_on_acquire": true, "audience": "coditect",
                "keys": {"keys": [key]}, "trust_email": true, "groups_claim": "groups",
            }),
            "NewLoginCode" => json!({"challenge": "A".repeat(43)}),
            "RedeemedCode" => json!({"code": "code", "verifier": "A".repeat(43)}),
            "MyChange" => json!({"if_version": 1, "name": "New"}),
            "PasswordChange" => json!({"old": PASSWORD, "new": "another password"}),
            "TotpChange" => json!({"password": PASSWORD, "secret": "A".repeat(32), "code": "123456"}),
            "PasswordProof" => json!({"password": PASSWORD}),
            "NewLogin" => json!({"email": "ann@example.com", "password": PASSWORD, "totp": "123456"}),
            "SetUp" => json!({"secret": "inv_0", "email": "a@b.example", "name": "New", "password": PASSWORD}),
            "SiteFile" => json!({"file": "a.b.c"}),
            "NewGrant" => json!({
                "file": "a.b.c", "licenses": [self.sold.license], "expires_at": "2999-01-01", "allow": true,
                "self_renewal": true, "add_licenses": [self.sold.license],
            }),
            "FreedLicense" => json!({"license": self.sold.license}),
            "NewPool" => json!({"name": "New", "plan": "pro", "seats": 1, "units": {"cores": 1}}),
            "RemovedUsersChange" => json!({"names": ["ann"], "removed": true}),
            "NewUsageReport" => json!({"from": "2020-01-01", "to": "2020-02-01"}),
            "KeyCheck" => json!({"license_key": self.sold.key, "with_use": true}),
            "MachinesRequest" => json!({"license_key": self.sold.key}),
            "ExplainRequest" => json!({"link": "why_0000"}),
            "NewJoinToken" | "NewUserToken" => json!({"expires_seconds": 60}),
            "Transfer" => json!({"to": 1}),
            "Confirmation" => json!({"time": "2999-01-01"}),
            "NewRetention" => json!({"if_version": 0, "session_days": 90, "usage_days": 400}),
            other => valid_for_notices(other)
                .or_else(|| valid_for_branding(other))
                .or_else(|| valid_for_moving_in(other))
                .or_else(|| valid_for_activations(other))
                .or_else(|| valid_for_meters(other))
                .or_else(|| valid_for_sharing(other, &self.seat))
                .or_else(|| valid_for_billing(other, &self.sold))
                .unwrap_or_else(|| panic!("say what a valid {other} is")),
        }
    }

    fn operations(&self) -> Vec<Operation> {
        let document: Value = serde_json::from_str(&usher::routes::document()).unwrap();
        let mut found = Vec::new();
        for (path, item) in document["paths"].as_object().unwrap() {
            for (method, operation) in item.as_object().unwrap() {
                let body = &operation["requestBody"];
                let Some(reference) = body.pointer("/content/application~1json/schema/$ref") else {
                    continue;
                };
                let schema = document.pointer(text(reference).trim_start_matches('#')).unwrap();
                let name = text(reference).rsplit('/').next().unwrap().to_owned();
                let required = schema["required"]
                    .as_array()
                    .map(|names| names.iter().map(text).collect());
                found.push(Operation {
                    method: method.to_uppercase(),
                    path: self.fill(path.strip_prefix("/api/v1").unwrap()),
                    properties: schema["properties"].as_object().unwrap().clone(),
                    required: required.unwrap_or_default(),
                    valid: self.valid(&name).as_object().unwrap().clone(),
                    body_is_optional: body["required"] != true,
                });
            }
        }
        assert!(found.len() >= 20, "{}", found.len());
        found
    }

    /// A call by an authorised caller: a person for `/me`, otherwise a token.
    fn request(&self, operation: &Operation) -> RequestBuilder {
        self.authorised(&operation.method, &operation.path)
    }

    fn authorised(&self, method: &str, path: &str) -> RequestBuilder {
        if path == "/me" || path.starts_with("/me/") || path.starts_with("/logins") {
            self.server.with_cookie(method, path, &self.person.cookie)
        } else {
            self.server.request(method, path)
        }
    }

    async fn send(&self, operation: &Operation, body: impl Into<reqwest::Body>) -> Answer {
        let request = self.request(operation).body(body);
        Answer::of(request.header("Content-Type", "application/json")).await
    }

    fn state(&self) -> (Vec<Row>, u64) {
        let mut rows = self.server.rows();
        // Ignore usage rows: the live session adds one if a new hour begins during the test.
        rows.retain(|row| !matches!(row, Row::UsageHour(_)));
        (rows, self.server.audit_size())
    }
}

/// Returns valid bodies for imports, changes of licenses and personal data. Some have fields that exclude each
/// other, which is fine because the server checks types first.
fn valid_for_moving_in(schema: &str) -> Option<Value> {
    Some(match schema {
        "ImportRequest" => json!({
            "file": "UmVmZXJlbmNl", "encoding": "windows-1252", "check": true, "ignore_unknown_columns": true,
            "columns": [], "values": [], "dates": "dmy", "plan": "pro", "sheet": "Licenses", "update": true,
            "redeemable": true,
        }),
        "Extension" => {
            json!({"expires_at": "2999-01-01T00:00:00Z", "by": "1y", "new_period": false, "only_later": false})
        }
        "Reinstatement" => json!({"all": true}),
        "ExpectedVersion" => json!({"if_version": 1}),
        "PreviewedChange" => json!({
            "update": {}, "extend": {}, "suspend": {"reason": "late"}, "reinstate": {}, "revoke": {"reason": "late"},
            "extra_seats": {"seats": 1, "until": "2999-01-01"}, "end_extra_seats": {}, "new_period": {}, "undo": {},
            "move": {"customer": "crm-1"}, "units": {}, "end_addition": {"id": "1"},
            "add_units": {"unit": "cores", "count": 1, "until": "2999-01-01"},
        }),
        "ErasureRequest" => json!({"customer": "crm-1", "person": "a@b.example"}),
        "PersonalDataRequest" => json!({"customer": "crm-1", "person": "a@b.example", "cursor": "rows-1-a"}),
        "LicenseMove" => json!({"customer": "crm-1"}),
        "VendorTimeZone" => json!({"time_zone": "UTC"}),
        _ => return None,
    })
}

fn valid_for_activations(schema: &str) -> Option<Value> {
    let activation = "act_0000000000000001";
    Some(match schema {
        "PermitRequest" => {
            json!({"permit": "a.b.c", "hardware_id": "other-fingerprint", "client": {"instance": "1"}, "license_key": "imported-key"})
        }
        "ActivateRequest" => json!({"request": "borrow_0"}),
        "DeactivateRequest" => json!({"activation": activation, "return_code": "return_0"}),
        "TrialExtension" => json!({"activation": activation, "ends_at": "2999-01-01"}),
        "NewRootKeys" => json!({"file": "{}", "again": true}),
        "NewEndlessCertificate" => json!({"certificate": "a.b.c"}),
        _ => return None,
    })
}

fn valid_for_sharing(schema: &str, seat: &Value) -> Option<Value> {
    Some(match schema {
        "WaitRequest" => json!({"ticket": seat["session_id"], "position": 1, "seconds": 0}),
        "FreeRequest" => json!({"token": "free_0", "unit": "cores", "group": "cfd"}),
        "OwnUnits" => json!({"if_version": 1, "own": {"cores": 1}, "units": {}, "remove_units": []}),
        "NewAddition" => json!({"unit": "cores", "count": 1, "until": "2999-01-01"}),
        "WhichAddition" | "WhichTicket" => json!({"id": "1"}),
        "OptionsFile" => json!({"file": "NOLOG IN", "seats_feature": "studio"}),
        "NewRules" => {
            json!({"if_version": 0, "patience_seconds": 1, "combine": true, "show_names": true, "idle_seconds": 0, "never_pause": false, "self_borrow": 0, "warnings": [], "groups": [], "rules": []})
        }
        "RuleTestRequest" => json!({
            "use": {"cores": 1}, "user": "a@b.example", "groups": ["cfd"], "address": "10.0.0.1", "system_user": "ann",
            "host": "lab-1", "project": "wing", "request": "borrow_0",
        }),
        _ => return None,
    })
}

/// Returns valid bodies for the branding calls.
fn valid_for_branding(schema: &str) -> Option<Value> {
    let url = "https://new.example/";
    Some(match schema {
        "NewBranding" => json!({
            "if_version": 0, "name": "New", "colour": "#0b7a5e", "support": "help@new.example", "website_url": url,
            "terms_url": url, "privacy_url": url,
        }),
        "NewLogo" => json!({"file": "iVBORw0KGgo="}),
        "KeySharing" => json!({"shared": true}),
        _ => return None,
    })
}

/// The valid bodies for mail, sign-up and webhooks.
fn valid_for_notices(schema: &str) -> Option<Value> {
    let (email, url) = ("a@b.example", "https://127.0.0.1/");
    Some(match schema {
        "NewSmtpServer" => json!({
            "host": "127.0.0.1", "port": 1, "tls": "tls", "username": "u", "password": "p", "ca_certificate": "pem",
            "from": email, "reply_to": email, "public_url": url, "allow_unencrypted": false,
            "oauth": {"tenant": "t", "client_id": "c"},
        }),
        "MailTemplateChange" => json!({"enabled": true, "subject": "Subject", "body": "Text"}),
        "MailDraft" => json!({"kind": "key", "subject": "Subject", "body": "Text"}),
        "TestMail" => json!({"to": email, "kind": "key"}),
        "PasswordReset" => json!({"secret": "inv_0", "password": PASSWORD}),
        "NewKeyMails" => json!({"license_keys": ["an imported key"], "check": true}),
        "LinkLogin" => {
            json!({"secret": "inv_0", "totp": "123456", "leave_team": true, "name": "New", "account": "cus_00000000000000000000000000"})
        }
        "SignInLinkChange" => json!({"all_customers": true}),
        "NewSignUp" | "NewPasswordReset" | "NewSignInLink" => json!({"email": email, "return_to": "/buy"}),
        "NewEmailConfirmation" => json!({"return_to": "/buy"}),
        "MailedLink" => json!({"secret": "inv_0"}),
        "RedemptionLink" => json!({"secret": "inv_0", "check": true}),
        "NewAccount" => json!({"secret": "inv_0", "name": "New", "company": "New", "password": PASSWORD}),
        "NewWebhook" => json!({"url": url, "events": ["ping"]}),
        "WebhookChange" => json!({"url": url, "events": ["ping"], "enabled": true}),
        "SecretRotation" => json!({"overlap_seconds": 1}),
        "WebhookReplay" => json!({"since": "2020-01-01T00:00:00Z", "include_delivered": true}),
        _ => return None,
    })
}

/// Returns valid bodies for billing. The offer has the fields of all kinds of offer, which is fine because the server
/// checks types first.
fn valid_for_billing(schema: &str, sold: &Sold) -> Option<Value> {
    Some(match schema {
        "BillingPortalRequest" => json!({"customer_id": sold.customer, "license_id": sold.license}),
        "NewGuestPurchase" => {
            json!({"plan_id": sold.plan, "price": "price_1", "seats": 1, "code": "LAUNCH", "order_number": "PO-1"})
        }
        "GuestAddress" => json!({"email": "a@b.example"}),
        "CustomerContact" => json!({"if_version": 1, "name": "New", "email": "a@b.example"}),
        "NewBatch" => json!({
            "name": "spring", "plan": "pro", "customer": "crm-1", "count": 1, "seats": 1, "term_seconds": 60,
            "updates_days": 1, "counted_from": "start", "redeemable": true, "keys_from": "name",
        }),
        "BatchPosition" => json!({"from": 0}),
        "NewRedemption" => json!({"license_key": sold.key, "email": "a@b.example"}),
        "SaleStatement" => json!({
            "as_of": "2020-01-01T00:00:00Z", "ended": false, "email": "a@b.example", "plan": "pro", "name": "New",
            "seats": 1, "expires_at": "2999-01-01", "updates_until": "2999-01-01", "license_key": "an imported key",
            "periods_from": "2020-01-01", "paid_for": "years", "paid_until": "2998-01-01", "renews": true,
        }),
        "TopUpStatement" => json!({"reference": "order-1", "meter": "pages", "amount": 1, "ended": false}),
        "PurchaseClaim" => json!({"secret": "inv_0", "account": sold.customer, "purchases": [sold.customer]}),
        "NewPurchase" => json!({
            "customer_id": sold.customer, "license_id": sold.license, "plan_id": sold.plan, "price": "price_1",
            "seats": 1, "accept_terms": true, "buys": "license", "code": "LAUNCH", "order_number": "PO-1",
            "quantity": 1,
        }),
        "BillingSettingsChange" => json!({
            "api_key": "rk_test_1", "webhook_secrets": ["whsec_1"], "automatic_tax": true, "promotion_codes": true,
            "grace_days": 1, "on_dispute": "suspend", "on_refund": "revoke", "return_url": "https://new.example",
            "managed_payments": true, "require_terms": true, "require_address": true,
        }),
        "AdoptionRequest" => json!({"price": "price_1", "plan": sold.plan, "apply": false, "cursor": "sub_1"}),
        "NewPrice" => json!({
            "plan": sold.plan, "currency": "usd", "interval": "month", "unit_amount": 2, "tax_code": "txcd_1",
            "volume": [{"from_seats": 2, "unit_amount": 1}], "top_up": {"meter": "pages", "amount": 1},
        }),
        "BillingSync" => json!({"full": true}),
        "SubscriptionChange" => json!({"price": "price_1", "seats": 1, "proration_date": 1, "waits": false}),
        "ChangePreviewRequest" => json!({"price": "price_1", "seats": 1}),
        "NewOffer" => json!({
            "kind": "trial", "prices": [], "trial_days": 1, "days_until_due": 1, "seats_min": 1, "seats_max": 1,
            "description": "New", "features": ["GPU"], "position": 1, "updates_days": 1, "renewal_prices": [], "upgrades": [],
            "whole_plan": false, "top_ups": [],
        }),
        _ => return None,
    })
}

/// The valid bodies for meters.
fn valid_for_meters(schema: &str) -> Option<Value> {
    let (session, hold) = (format!("sid_{}", "0".repeat(26)), format!("hold_{}", "0".repeat(40)));
    let loan = format!("return_{}", "0".repeat(32));
    Some(match schema {
        "NewHold" => {
            json!({"session_id": session, "permit": "a.b.c", "loan": loan, "meter": "pages", "replaces": hold})
        }
        "BalanceRequest" => json!({"session_id": session, "permit": "a.b.c", "loan": loan, "meter": "pages"}),
        "UseReport" => json!({
            "hold_id": hold, "sequence": 1, "total": 1, "ceiling": 1, "ahead": 1, "offline": true, "not_counted": 0,
            "end": "close",
        }),
        "NewBackendHold" => json!({"token": "a.b.c", "meter": "pages", "replaces": hold}),
        "NewSpend" => json!({"token": "a.b.c", "meter": "pages", "amount": 1}),
        "NewAllowance" => json!({"meter": "pages", "allowance": 1, "unlimited": false}),
        "NewTopUp" => json!({"meter": "pages", "amount": 1, "reference": "order-17", "until": "2999-01-01"}),
        "RemovedTopUp" => json!({"top_up": format!("top_{}", "0".repeat(26))}),
        "PreviewedMeterChange" => json!({
            "allowance": {"meter": "pages"}, "lower_use": {"meter": "pages", "by": 1, "reason": "a loop"},
            "top_up": {"meter": "pages", "amount": 1, "reference": "order-17"},
            "remove_top_up": {"top_up": format!("top_{}", "0".repeat(26))},
        }),
        "LoweredUse" => json!({"meter": "pages", "by": 1, "reason": "a loop"}),
        "ReleasedHold" => json!({"hold": format!("hol_{}", "0".repeat(26))}),
        _ => return None,
    })
}

/// Asserts that the error names this field, or a field inside it.
#[track_caller]
fn names(answer: Answer, field: &str, what: &str) {
    assert_eq!(answer.status, 400, "{what}: {}", answer.body);
    let problem = answer.problem(400, "INVALID_REQUEST");
    let named = text(&problem["errors"][0]["field"]);
    let inside = named
        .strip_prefix(field)
        .is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']));
    assert!(inside, "{what} names {named}: {problem}");
    assert!(!text(&problem["errors"][0]["problem"]).is_empty(), "{what}: {problem}");
}

fn body_with(valid: &Map<String, Value>, name: &str, value: Value) -> String {
    let mut body = valid.clone();
    body.insert(name.to_owned(), value);
    Value::Object(body).to_string()
}

/// Values that are invalid for a property with this description, as JSON text.
fn wrong_values(name: &str, valid: &Value) -> Vec<String> {
    let long = format!("\"{}\"", "x".repeat(10_000));
    let everywhere = ["[[1]]".to_owned(), long];
    let specific: &[&str] = match valid {
        Value::Number(_) => &["-1", "1.5", "1e30", "18446744073709551616", "\"1\"", "true", "{}"],
        Value::Bool(_) if ["list_machines", "redeemable"].contains(&name) => &["0", "\"true\"", "{}"],
        Value::Bool(_) => &["0", "\"true\"", "null", "{}"],
        Value::Array(_)
            if [
                "features",
                "license_keys",
                "names",
                "remove_entitlements",
                "remove_units",
            ]
            .contains(&name) =>
        {
            &["{}", "\"GPU\"", "null", "[null]", "[5]", "[\"\"]"]
        }
        Value::Array(names) if name == "groups" && !names.is_empty() => &["{}", "\"cfd\"", "[null]", "[5]", "[\"\"]"],
        Value::Array(_) if name == "scopes" => &["{}", "\"openid\"", "null", "[null]", "[5]", "[\"two words\"]"],
        Value::Array(_) => &["{}", "\"sid\"", "null", "[null]", "[5]", "[\"sid_short\"]"],
        Value::Object(_) if name == "own" => &["5", "null", "{\"cores\": false}", "{\"cores\": -1}"],
        Value::Object(_) => &[
            "5",
            "\"x\"",
            "{\"surprise\": false}",
            "{\"instance\": 5, \"gpu\": null}",
        ],
        _ if name == "hardware_id" => &["5", "true", "{}", "\"short\"", "null"],
        _ => &["5", "1e30", "true", "{}", "{\"a\": {\"b\": []}}", "\"\\u0000\""],
    };
    everywhere
        .into_iter()
        .chain(specific.iter().map(|text| (*text).to_owned()))
        .collect()
}

#[tokio::test]
async fn invalid_value_in_any_request_field_is_rejected_and_the_error_names_the_field() {
    let fixture = Fixture::new().await;
    let before = fixture.state();
    let mut tried = 0;
    for operation in &fixture.operations() {
        let Operation {
            method, path, valid, ..
        } = operation;
        assert_eq!(
            operation.properties.keys().collect::<Vec<_>>(),
            valid.keys().collect::<Vec<_>>(),
            "{method} {path}: the valid body has every member"
        );
        for (name, value) in valid {
            for wrong in wrong_values(name, value) {
                let body = body_with(valid, name, json!("@wrong@")).replace("\"@wrong@\"", &wrong);
                let shown: String = wrong.chars().take(40).collect();
                names(
                    fixture.send(operation, body).await,
                    name,
                    &format!("{method} {path} {name} = {shown}"),
                );
                tried += 1;
            }
            let body = Value::Object(valid.clone()).to_string();
            let twice = body.replacen('{', &format!("{{{}:{value},", json!(name)), 1);
            names(
                fixture.send(operation, twice).await,
                name,
                &format!("{method} {path} {name} twice"),
            );
        }
        for name in &operation.required {
            let mut body = valid.clone();
            body.remove(name);
            let answer = fixture.send(operation, Value::Object(body).to_string()).await;
            names(answer, name, &format!("{method} {path} without {name}"));
        }
        let answer = fixture.send(operation, body_with(valid, "surprise", json!(1))).await;
        names(answer, "surprise", &format!("{method} {path} surprise"));
    }
    assert!(tried > 300, "{tried}");
    assert_eq!(fixture.state(), before, "nothing was changed and nothing was proposed");
}

#[tokio::test]
async fn operation_that_takes_no_body_rejects_a_body_with_a_field() {
    let fixture = Fixture::new().await;
    let documented = fixture.operations();
    let mut tried = 0;
    for (method, path) in crate::permissions::protected_routes().map(|(method, path, _)| (method, fixture.fill(&path)))
    {
        if method == "GET"
            || documented
                .iter()
                .any(|known| known.method == method && known.path == path)
        {
            continue;
        }
        let request = fixture.authorised(method, &path).json(&json!({"surprise": 1}));
        let answer = Answer::of(request).await;
        // Calls about a subscription can answer 409 first, because they look up the subscription before they read the
        // body.
        if answer.status != 409 || !path.contains("/billing/") {
            names(answer, "surprise", &format!("{method} {path}"));
            tried += 1;
        }
    }
    assert!(tried > 10, "{tried}");
}

#[tokio::test]
async fn a_body_that_is_not_a_json_object_is_rejected() {
    let fixture = Fixture::new().await;
    let before = fixture.state();
    for operation in &fixture.operations() {
        let Operation {
            method, path, valid, ..
        } = operation;
        let good = Value::Object(valid.clone()).to_string();
        let mut bodies: Vec<Vec<u8>> = [
            "[]",
            "null",
            "5",
            "\"text\"",
            "{",
            "{\"",
            "nonsense",
            "{'a': 1}",
            "\u{feff}[]",
        ]
        .map(|text| text.as_bytes().to_vec())
        .into();
        bodies.push(format!("{good}{good}").into_bytes());
        bodies.push(b"{\"\xff\xfe\": 1}".to_vec());
        bodies.push(b"\x00\x01\x02".to_vec());
        if !operation.body_is_optional {
            bodies.push(Vec::new());
        }
        for body in bodies {
            let what = format!(
                "{method} {path} {}",
                String::from_utf8_lossy(&body[..body.len().min(30)])
            );
            names(fixture.send(operation, body).await, "body", &what);
        }
        let nested = format!("{{\"surprise\": {}{},", "[".repeat(30_000), "]".repeat(30_000));
        let deep = good.replacen('{', &nested, 1);
        names(
            fixture.send(operation, deep).await,
            "surprise",
            &format!("{method} {path} deep"),
        );
    }
    assert_eq!(fixture.state(), before);
}

#[tokio::test]
async fn a_body_with_another_content_type_is_rejected() {
    let fixture = Fixture::new().await;
    let before = fixture.state();
    for operation in &fixture.operations() {
        let good = Value::Object(operation.valid.clone()).to_string();
        let request = || fixture.request(operation).body(good.clone());
        let types = [
            "text/plain",
            "application/x-www-form-urlencoded",
            "application/jsonp",
            "",
        ];
        for kind in types {
            let answer = Answer::of(request().header("Content-Type", kind)).await;
            assert_eq!(
                answer.problem(415, "INVALID_REQUEST")["errors"][0]["field"],
                "Content-Type"
            );
        }
        Answer::of(request()).await.problem(415, "INVALID_REQUEST");
    }
    assert_eq!(fixture.state(), before);
}

#[tokio::test]
async fn unsupported_http_method_is_rejected_and_the_answer_lists_the_allowed_ones() {
    let fixture = Fixture::new().await;
    let before = fixture.state();
    let document: Value = serde_json::from_str(&usher::routes::document()).unwrap();
    for (path, item) in document["paths"].as_object().unwrap() {
        let path = fixture.fill(path.strip_prefix("/api/v1").unwrap());
        let known = item.as_object().unwrap();
        for method in ["GET", "PUT", "POST", "DELETE", "PATCH", "OPTIONS", "INVENTED"] {
            if known.contains_key(&method.to_lowercase()) {
                continue;
            }
            let answer = Answer::of(fixture.server.request(method, &path)).await;
            let allowed = answer.header("allow").to_owned();
            assert!(
                known.keys().all(|known| allowed.contains(&known.to_uppercase())),
                "{method} {path}: {allowed}"
            );
            answer.problem(405, "INVALID_REQUEST");
        }
    }
    assert_eq!(fixture.state(), before);
}

#[tokio::test]
async fn invalid_value_in_any_query_parameter_is_rejected_and_the_error_names_it() {
    let fixture = Fixture::new().await;
    let document: Value = serde_json::from_str(&usher::routes::document()).unwrap();
    let mut tried = 0;
    for (path, item) in document["paths"].as_object().unwrap() {
        let parameters = item["get"]["parameters"].as_array().cloned().unwrap_or_default();
        let path = fixture.fill(path.strip_prefix("/api/v1").unwrap());
        let names_of = |query: String, field: String| {
            let (server, path) = (&fixture.server, path.clone());
            async move {
                names(
                    server.get(&format!("{path}?{query}")).await,
                    &field,
                    &format!("{path}?{query}"),
                );
            }
        };
        for parameter in parameters.iter().filter(|parameter| parameter["in"] == "query") {
            let name = text(&parameter["name"]);
            names_of(format!("{name}={}", "x".repeat(300)), name.clone()).await;
            names_of(format!("{name}=1&{name}=2"), name.clone()).await;
            tried += 1;
        }
        if item["get"]["security"].is_array() && parameters.iter().any(|parameter| parameter["in"] == "query") {
            names_of("surprise=1".to_owned(), "surprise".to_owned()).await;
            for limit in ["0", "201", "-1", "1.5", "", "18446744073709551616"] {
                names_of(format!("limit={limit}"), "limit".to_owned()).await;
            }
        }
    }
    assert!(tried > 20, "{tried}");
}

#[tokio::test]
async fn malformed_if_match_header_is_rejected() {
    let fixture = Fixture::new().await;
    let path = format!("/products/{}", fixture.sold.product);
    for tag in ["3", "\"x\"", "\"-1\"", "W/3", "\"99999999999\""] {
        let request = fixture
            .server
            .request("PATCH", &path)
            .header("If-Match", tag)
            .json(&json!({"name": "New"}));
        names(Answer::of(request).await, "If-Match", tag);
    }
    for tag in ["*", "W/\"2\""] {
        let request = fixture
            .server
            .request("PATCH", &path)
            .header("If-Match", tag)
            .json(&json!({"name": "New"}));
        Answer::of(request).await.expect(200);
    }
}

#[tokio::test]
async fn name_with_a_text_direction_override_is_rejected() {
    let server = TestServer::start().await;
    for name in ["gro\u{202e}elpmaxe", "a\u{2066}b", "a\u{2028}b", "a\u{7}"] {
        let answer = server.post("/customers", json!({"name": name})).await;
        names(answer, "name", name);
        let answer = server.post("/customers", json!({"name": "A", "reference": name})).await;
        names(answer, "reference", name);
    }
    // Names in right-to-left scripts are accepted.
    server
        .post("/customers", json!({"name": "\u{5e9}\u{5dc}\u{5d5}\u{5dd}"}))
        .await
        .expect(201);
}

#[tokio::test]
async fn reference_to_an_unknown_object_is_rejected_and_the_error_names_the_field() {
    let fixture = Fixture::new().await;
    let before = fixture.server.rows();
    let license = format!("/licenses/{}", fixture.sold.license);
    for (method, path, body, field) in [
        (
            "POST",
            "/plans",
            json!({"product": "none", "code": "x", "name": "X"}),
            "product",
        ),
        (
            "POST",
            "/licenses",
            json!({"plan": "none", "customer": "crm-1"}),
            "plan",
        ),
        (
            "POST",
            "/licenses",
            json!({"plan": "pro", "customer": "none"}),
            "customer",
        ),
        ("PATCH", &*license, json!({"plan": "none"}), "plan"),
        (
            "POST",
            "/products",
            json!({"code": "-a", "name": "A", "key_prefix": "AB"}),
            "code",
        ),
        (
            "POST",
            "/products",
            json!({"code": "a", "name": "A", "key_prefix": "1A"}),
            "key_prefix",
        ),
        ("POST", "/customers", json!({"name": "A", "email": "nobody"}), "email"),
        (
            "POST",
            "/tokens",
            json!({"name": "a", "scope": "admin", "expires_at": "2001-01-01T00:00:00Z"}),
            "expires_at",
        ),
    ] {
        let answer = Answer::of(fixture.server.request(method, path).json(&body)).await;
        names(answer, field, &format!("{method} {path} {body}"));
    }
    let mut after = fixture.server.rows();
    // Refusals by the ledger are stored for repeated requests. Nothing else may change.
    after.retain(|row| !matches!(row, ledger::row::Row::Answer(_) | ledger::row::Row::Explanation(_)));
    let mut before = before;
    before.retain(|row| !matches!(row, ledger::row::Row::Answer(_) | ledger::row::Row::Explanation(_)));
    assert_eq!(after, before);
}
