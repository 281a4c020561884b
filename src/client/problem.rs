//! Problem documents of the API (RFC 9457), with advice for users of the command line.

use std::time::Duration;

use serde::Deserialize;
use serde_json::{Value, json};
use usher_licenses::catalogue::plan_fields::PLAN_FLAGS;

/// An error answer of the API.
#[derive(Debug, Clone)]
pub(crate) struct Problem {
    pub(crate) status: u16,
    pub(crate) code: String,
    pub(crate) title: String,
    detail: Option<String>,
    pub(crate) fields: Vec<Field>,
    /// The type of object that was not found.
    resource: Option<String>,
    request_id: Option<String>,
    retry_after: Option<u64>,
    explanation_url: Option<String>,
    /// Whether the call used the token in the data directory of the node on this machine.
    pub(super) used_token_file: bool,
    /// The whole answer.
    pub(crate) as_sent: Value,
}

/// An invalid field of the request.
#[derive(Debug, Clone, Deserialize)]
pub(crate) struct Field {
    pub(crate) field: String,
    pub(crate) problem: String,
}

/// The fields that are read here; `as_sent` keeps all of them.
#[derive(Deserialize)]
struct Members {
    title: String,
    code: String,
    detail: Option<String>,
    #[serde(default)]
    errors: Vec<Field>,
    resource: Option<String>,
    request_id: Option<String>,
    retry_after: Option<u64>,
    explanation_url: Option<String>,
}

impl Problem {
    /// Reads an error answer. Answers of other servers, such as a proxy's error page, become problems too.
    pub(crate) fn read(url: &str, status: u16, body: &str) -> Self {
        let as_sent: Value = serde_json::from_str(body).unwrap_or(Value::Null);
        match serde_json::from_value::<Members>(as_sent.clone()) {
            Ok(members) => Self {
                status,
                code: members.code,
                title: members.title,
                detail: members.detail,
                fields: members.errors,
                resource: members.resource,
                request_id: members.request_id,
                retry_after: members.retry_after,
                explanation_url: members.explanation_url,
                used_token_file: false,
                as_sent,
            },
            Err(_) => Self::foreign(url, status),
        }
    }

    /// An answer that does not come from usher.
    pub(super) fn foreign(url: &str, status: u16) -> Self {
        if status == 413 {
            let title =
                format!("a proxy at {url} refuses a request of this size (HTTP 413); raise its limit, or send less");
            return Self::not_usher(title, status);
        }
        Self::not_usher(format!("{url} is not an usher API (HTTP {status})"), status)
    }

    /// The problem for a redirect to `target`, in answer to a call of `path`.
    pub(super) fn redirect(url: &str, status: u16, target: &reqwest::Url, path: &str) -> Self {
        let target = format!("{}{}", target.origin().ascii_serialization(), target.path());
        let title = match target.strip_suffix(&format!("/api/v1{path}")) {
            Some(base) => format!("{url} redirects to {base}; use that URL"),
            None => format!("{url} redirects to {target}; use that URL if it is usher's"),
        };
        Self::not_usher(title, status)
    }

    fn not_usher(title: String, status: u16) -> Self {
        let detail = "The URL may be wrong, or a proxy answered instead of usher.".to_owned();
        let as_sent = json!({"title": title, "status": status, "code": "NOT_USHER", "detail": detail});
        Self {
            status,
            code: "NOT_USHER".to_owned(),
            title,
            detail: Some(detail),
            fields: Vec::new(),
            resource: None,
            request_id: None,
            retry_after: None,
            explanation_url: None,
            used_token_file: false,
            as_sent,
        }
    }

    /// Whether another node, or a later attempt, may succeed.
    pub(super) fn may_pass(&self) -> bool {
        matches!(self.status, 502..=504)
    }

    /// Whether an attempt in a few seconds would get the same answer from this node.
    pub(super) fn lasts(&self) -> bool {
        self.code == "MEMORY_FULL"
    }

    /// Whether the error is about the server's state and not about the call, so that an earlier attempt may still have
    /// been executed.
    pub(super) fn is_inconclusive(&self) -> bool {
        self.status == 429 || self.status >= 500
    }

    /// Whether the call may have been executed despite the error: the cluster does not know, or a proxy forwarded it.
    pub(super) fn leaves_open(&self) -> bool {
        self.code == "OUTCOME_UNKNOWN" || (self.code == "NOT_USHER" && matches!(self.status, 502 | 504))
    }

    /// How long the server asks to wait before the next attempt.
    pub(super) fn retry_after(&self) -> Option<Duration> {
        self.retry_after.map(Duration::from_secs)
    }

    /// The title and the details.
    pub(super) fn in_words(&self) -> String {
        let mut lines = vec![self.title.clone()];
        // If the detail only repeats an invalid field, it is omitted here and shown below with its name on the command
        // line.
        let is_detail = |Field { field, problem }: &Field| self.detail == Some(format!("{field}: {problem}"));
        let detail = self.detail.clone().filter(|_| !self.fields.iter().any(is_detail));
        // The title of a conflict fits many unrelated errors, and only the detail says which one this is.
        if self.code == "CONFLICT" && detail.is_some() {
            lines.clear();
        }
        lines.extend(detail.clone());
        let is_repeated = |problem: &str| detail.as_ref().is_some_and(|detail| detail.contains(problem));
        let fields = self.fields.iter().filter(|field| !is_repeated(&field.problem));
        lines.extend(fields.map(|Field { field, problem }| format!("{}: {problem}", at_terminal(field))));
        lines.extend(self.explanation_url.as_ref().map(|url| format!("why: {url}")));
        lines.extend(self.next_step().map(|next| format!("next: {next}")));
        let report = self.request_id.as_ref().filter(|_| self.status == 500);
        lines.extend(report.map(|id| format!("request: {id} (see the server's log)")));
        lines.join("\n  ")
    }

    /// Advice for the command line. The API's own texts are for every kind of client.
    fn next_step(&self) -> Option<&'static str> {
        Some(match self.code.as_str() {
            "UNAUTHENTICATED" if self.used_token_file => {
                "the token that commands on this node use was revoked. Write another admin token into the file `admin-token` \
                 in the data directory, or with sealed keys set USHER_URL and USHER_TOKEN. If all are lost, run `usher token recover`"
            }
            "UNAUTHENTICATED" => {
                "pass an API token with --token or USHER_TOKEN; `usher init` printed the first one. If all are lost, run \
                 `usher token recover` on a node"
            }
            "FORBIDDEN" => "use a token with the scope that this call needs; `usher token list` shows them",
            "NO_LEADER" => "`usher status` shows which nodes are available; a majority is required",
            "OVERLOADED" | "RATE_LIMITED" => "wait a moment and try again",
            "MEMORY_FULL" => {
                "`usher status` names the nodes with little memory, and `usher cluster limits` shows how much one uses"
            }
            "NOT_FOUND" => return self.resource.as_deref().and_then(where_listed),
            "LICENSE_NOT_FOUND" => "`usher license list` shows the existing ones",
            "SESSION_NOT_FOUND" => "`usher session list` shows the existing ones",
            "NOT_USHER" => "check --url or USHER_URL",
            _ => return None,
        })
    }
}

/// The advice that names the command which lists resources of this type.
fn where_listed(resource: &str) -> Option<&'static str> {
    Some(match resource {
        "product" => "`usher product list` shows the existing ones",
        "plan" => "`usher plan list` shows the existing ones",
        "customer" => "`usher customer list` shows the existing ones",
        "person" => "`usher person list` shows the existing ones",
        "api_token" => "`usher token list` shows the existing ones",
        "identity_provider" => "`usher identity-provider list` shows the existing ones",
        "assignment" => "`usher license assignments LICENSE` shows the existing ones",
        _ => return None,
    })
}

/// The name of a request's field on the command line: its flag, if there is one. If the flag has another name or unit,
/// the field's name is added. `email` stays unchanged, because it is an argument of some commands and a flag of others.
fn at_terminal(field: &str) -> String {
    let flag = match field {
        "term_seconds" => "--term",
        "late_seconds" => "--late",
        "set_entitlements" => "--add-entitlement",
        "remove_entitlements" => "--remove-entitlement",
        "expires_seconds" => "--expires",
        "starts_at" => "--starts",
        "expires_at" => "--expires or --until",
        "entitlements" => "--entitlement",
        "confirm_large_entitlements"
        | "borrow_days"
        | "updates_until"
        | "key_prefix"
        | "renewal_url"
        | "reference"
        | "reason"
        | "session_days"
        | "usage_days" => return format!("--{}", field.replace('_', "-")),
        _ => {
            return match PLAN_FLAGS.iter().find(|flag| flag.member == field) {
                Some(flag) if flag.long == field.replace('_', "-") => format!("--{}", flag.long),
                Some(flag) => format!("--{} ({field})", flag.long),
                None => field.to_owned(),
            };
        }
    };
    format!("{flag} ({field})")
}

#[cfg(test)]
mod tests {
    use super::*;

    const CONFLICT: &str = r#"{"title":"It exists","status":409,"code":"ALREADY_EXISTS","detail":"Take another code.",
        "errors":[{"field":"code","problem":"`pro` is taken"}],"request_id":"req_1"}"#;

    #[test]
    fn a_problem_is_shown_with_its_fields() {
        let problem = Problem::read("http://a", 409, CONFLICT);
        assert_eq!(
            problem.in_words(),
            "It exists\n  Take another code.\n  code: `pro` is taken"
        );
        assert!(!problem.may_pass());
    }

    #[test]
    fn an_invalid_field_is_shown_once_with_its_flag() {
        let text = |field: &str| {
            let problem = json!({"title": "No", "status": 400, "code": "INVALID_REQUEST",
                "detail": format!("{field}: give less"), "errors": [{"field": field, "problem": "give less"}]});
            Problem::read("http://a", 400, &problem.to_string()).in_words()
        };
        assert_eq!(text("ttl_seconds"), "No\n  --ttl (ttl_seconds): give less");
        assert_eq!(text("key_prefix"), "No\n  --key-prefix: give less");
        assert_eq!(text("code"), "No\n  code: give less");
        assert_eq!(text("email"), "No\n  email: give less");
    }

    #[test]
    fn the_member_resource_decides_which_list_command_is_suggested() {
        let text = |resource: Value| {
            let problem = json!({"title": "Not found", "status": 404, "code": "NOT_FOUND", "resource": resource,
                "detail": "Nothing is called this. List its assignments, or run `usher plan list`."});
            Problem::read("http://a", 404, &problem.to_string()).in_words()
        };
        assert!(text(json!("customer")).ends_with("next: `usher customer list` shows the existing ones"));
        assert!(!text(Value::Null).contains("next:"));
    }

    #[test]
    fn an_answer_that_is_not_ushers_says_so() {
        let problem = Problem::read("http://a", 502, "<html>Bad Gateway</html>");
        assert_eq!((problem.code.as_str(), problem.may_pass()), ("NOT_USHER", true));
        assert!(problem.title.contains("http://a"));
        assert!(
            Problem::read("http://a", 413, "<html>")
                .title
                .contains("raise its limit")
        );
    }
}
