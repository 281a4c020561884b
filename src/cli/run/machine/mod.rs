//! The fingerprint of this machine, which is sent as `hardware_id` and by which its seats are counted.
//!
//! The SDKs use the same rule, so a machine takes one seat regardless of the client. `tests/vectors/README.md`
//! describes the rule and has its test vectors. `hardware` reads the machine's ids, `memory` keeps the fingerprint when
//! they change.

mod hardware;
mod memory;

use std::path::{Path, PathBuf};

use hmac::{Hmac, KeyInit, Mac};
use sha2::{Digest, Sha256};
use zeroize::Zeroizing;

use self::hardware::Hardware;
use self::memory::Memory;
use crate::cli::failure::Failure;

/// The environment variables with a chosen fingerprint, in order of precedence.
const VARIABLES: [&str; 2] = ["USHER_FINGERPRINT", "USHER_HARDWARE_ID"];

/// The allowed length of a chosen fingerprint.
const CHOSEN_CHARS: std::ops::RangeInclusive<usize> = 8..=256;

/// How reliably a fingerprint identifies a machine.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Grade {
    /// It always identifies the same machine.
    Strong,
    /// It can change when a part is replaced, and machines can share it.
    Weak,
    /// It lasts as long as this container.
    Ephemeral,
}

impl Grade {
    const ALL: [Self; 3] = [Self::Strong, Self::Weak, Self::Ephemeral];

    const fn name(self) -> &'static str {
        match self {
            Self::Strong => "strong",
            Self::Weak => "weak",
            Self::Ephemeral => "ephemeral",
        }
    }
}

/// A fingerprint, how reliable it is, and what it is made of.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Fingerprint {
    value: String,
    grade: Grade,
    source: String,
}

impl Fingerprint {
    /// The keyed hash of these ids, for a product.
    fn of(scope: &str, ids: &[(&str, &str)], grade: Grade) -> Self {
        let mut ids = ids.to_vec();
        ids.sort_unstable();
        let pairs: Vec<String> = ids.iter().map(|(name, id)| format!("{name}={id}")).collect();
        let names: Vec<&str> = ids.iter().map(|(name, _)| *name).collect();
        Self {
            value: hmac(pairs.join("\0").as_bytes(), &["usher fingerprint v1", "\0", scope]),
            grade,
            source: names.join(" + "),
        }
    }
}

/// The parts of the license and the request on which a fingerprint depends.
pub(super) struct License {
    /// The license key in its normal form, and as it was typed.
    pub(super) key: Zeroizing<String>,
    pub(super) typed: Zeroizing<String>,
    /// The product, if a program names one.
    pub(super) product: Option<String>,
    /// The instance on its machine; empty if there is none.
    pub(super) instance: String,
}

impl License {
    /// The part of a key before the first dash, which stands for the product.
    fn prefix(key: &str) -> &str {
        key.split('-').next().unwrap_or_default()
    }

    fn scope_of<'a>(&'a self, key: &'a str) -> &'a str {
        self.product.as_deref().unwrap_or_else(|| Self::prefix(key))
    }

    /// The spellings of the key that version 0.1.0 of the SDK may have used; the normal form comes first.
    fn spellings(&self) -> [Zeroizing<String>; 3] {
        let typed = Zeroizing::new(self.typed.trim().to_owned());
        [self.key.clone(), typed, Zeroizing::new(self.key.to_lowercase())]
    }

    /// The names of the state files that the SDK keeps for a fingerprint.
    fn state_files(&self, fingerprint: &str) -> impl Iterator<Item = String> {
        let name = |key: Zeroizing<String>| {
            let texts = [&key, fingerprint, self.scope_of(&key), &self.instance].map(in_json);
            hex(&Sha256::digest(format!("[{}]", texts.join(", "))))[..32].to_owned()
        };
        self.spellings().map(name).into_iter()
    }
}

/// Where to look for this machine's ids.
pub(super) struct Surroundings<'a> {
    pub(super) variable: &'a dyn Fn(&str) -> Option<String>,
    /// Where the SDKs keep their state, if this user has such a directory.
    pub(super) state: Option<PathBuf>,
    /// The directory that contains `proc`, `sys` and `etc`.
    pub(super) root: &'a Path,
    pub(super) host_name: String,
}

/// This machine: its fingerprint, and what to store about it.
#[derive(Debug)]
pub(super) struct Machine {
    fingerprint: Fingerprint,
    memory: Option<Memory>,
}

impl Machine {
    /// Determines the fingerprint. `chosen` is the value from the command line.
    pub(super) fn identify(
        license: &License,
        chosen: Option<&str>,
        surroundings: &Surroundings<'_>,
    ) -> Result<Self, Failure> {
        let variable = |name: &str| (surroundings.variable)(name).filter(|value| !pasted::name(value).is_empty());
        let used = memory::state_files(surroundings.state.as_deref());
        let known = |value: &str| license.state_files(value).any(|name| used.contains(&name));
        let named = chosen.map(|name| ("--hardware-id", name.to_owned()));
        let named = named.or_else(|| VARIABLES.iter().find_map(|name| Some((*name, variable(name)?))));
        if let Some((source, text)) = named {
            return Self::chosen(source, &text, known);
        }
        let scope = license.scope_of(&license.key);
        if variable("KUBERNETES_SERVICE_HOST").is_some() {
            return Ok(Self::unremembered(in_kubernetes(
                scope,
                &variable,
                &surroundings.host_name,
            )));
        }
        let hardware = Hardware::read(surroundings.root);
        let found = hardware.fingerprint(scope, &surroundings.host_name);
        if found.grade == Grade::Ephemeral {
            return Ok(Self::unremembered(found));
        }
        let file = memory::file_name(&hardware, License::prefix(&license.key));
        let path = surroundings.state.as_ref().map(|directory| directory.join(file));
        let remembered = path.as_deref().and_then(|path| memory::recall(path, &hardware));
        let fingerprint = remembered.unwrap_or_else(|| {
            let mut former = hardware.former_ids().flat_map(|ids| {
                let hashed = |key: Zeroizing<String>| Fingerprint::of(license.scope_of(&key), &ids, found.grade).value;
                license.spellings().map(hashed)
            });
            let value = former.find(|value| known(value)).unwrap_or_else(|| found.value.clone());
            Fingerprint { value, ..found.clone() }
        });
        Ok(Self {
            memory: path.map(|path| Memory::new(path, &fingerprint, &hardware)),
            fingerprint,
        })
    }

    /// The fingerprint, as sent in requests for seats.
    pub(super) fn fingerprint(&self) -> &str {
        &self.fingerprint.value
    }

    /// Stores the fingerprint for the next start, if possible.
    pub(super) fn remember(&self) {
        if let Some(memory) = &self.memory {
            memory.keep();
        }
    }

    const fn unremembered(fingerprint: Fingerprint) -> Self {
        Self {
            fingerprint,
            memory: None,
        }
    }

    /// A fingerprint that the user has chosen. Version 0.1.0 of the SDK kept the quotes around it.
    fn chosen(source: &str, text: &str, known: impl Fn(&str) -> bool) -> Result<Self, Failure> {
        let name = pasted::name(text);
        let value = if !known(name) && known(text) { text } else { name };
        let count = value.chars().count();
        if !CHOSEN_CHARS.contains(&count) {
            return Err(Failure::Usage(format!(
                "{source} has {count} characters; choose a value of 8 to 256 characters that no other machine has"
            )));
        }
        Ok(Self::unremembered(Fingerprint {
            value: value.to_owned(),
            grade: Grade::Strong,
            source: source.to_owned(),
        }))
    }
}

/// In Kubernetes, only the pod's specification counts: the files in a container identify its image, not its machine.
fn in_kubernetes(scope: &str, variable: &dyn Fn(&str) -> Option<String>, host_name: &str) -> Fingerprint {
    let (namespace, pod) = (variable("USHER_POD_NAMESPACE"), variable("USHER_POD_NAME"));
    if let Some(uid) = variable("USHER_NODE_UID") {
        return Fingerprint::of(scope, &[("node-uid", &uid)], Grade::Strong);
    }
    if let (Some(namespace), Some(pod)) = (&namespace, &pod)
        && is_in_stateful_set(pod)
    {
        return Fingerprint::of(scope, &[("namespace", namespace), ("stateful-pod", pod)], Grade::Weak);
    }
    if let Some(name) = variable("USHER_NODE_NAME") {
        return Fingerprint::of(scope, &[("node-name", &name)], Grade::Weak);
    }
    let pod = variable("USHER_POD_UID").unwrap_or_else(|| host_name.to_owned());
    Fingerprint::of(scope, &[("pod", &pod)], Grade::Ephemeral)
}

/// Whether a pod's name ends in a number, as those of a StatefulSet do.
fn is_in_stateful_set(pod: &str) -> bool {
    let is_plain = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit();
    pod.rsplit_once('-').is_some_and(|(name, number)| {
        let is_name = name.bytes().all(|byte| is_plain(byte) || matches!(byte, b'-' | b'.'));
        let ends = [name.bytes().next(), name.bytes().next_back()];
        let is_number = !number.is_empty() && number.bytes().all(|byte| byte.is_ascii_digit());
        is_name && is_number && ends.into_iter().all(|end| end.is_some_and(is_plain))
    })
}

fn hmac(key: &[u8], message: &[&str]) -> String {
    let mut mac = Hmac::<Sha256>::new_from_slice(key).expect("an HMAC takes a key of any length");
    for part in message {
        mac.update(part.as_bytes());
    }
    hex(&mac.finalize().into_bytes())
}

fn hex(bytes: &[u8]) -> String {
    let digits = bytes.iter().flat_map(|byte| [byte >> 4, byte & 15]);
    digits.filter_map(|digit| char::from_digit(digit.into(), 16)).collect()
}

/// A text in JSON, with all characters outside ASCII escaped.
fn in_json(text: &str) -> String {
    let mut json = String::with_capacity(text.len() + 2);
    for character in serde_json::Value::from(text).to_string().chars() {
        if matches!(character, ' '..='~') {
            json.push(character);
        } else {
            let mut units = [0; 2];
            json.extend(
                character
                    .encode_utf16(&mut units)
                    .iter()
                    .map(|unit| format!("\\u{unit:04x}")),
            );
        }
    }
    json
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;
    use std::fs;
    use std::os::unix::fs::{PermissionsExt, symlink};

    use serde_json::Value;

    use super::*;

    /// Writes the files of a machine in the test vectors.
    fn build(root: &Path, files: &Value) {
        for (name, content) in files.as_object().unwrap() {
            let path = root.join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            if let Some(link) = content["link"].as_str() {
                symlink(root.join(link.trim_start_matches('/')), &path).unwrap();
                continue;
            }
            fs::write(&path, content.as_str().or(content["text"].as_str()).unwrap()).unwrap();
            let mode = content["mode"].as_str().unwrap_or("644");
            let mode = u32::from_str_radix(mode, 8).unwrap();
            fs::set_permissions(&path, fs::Permissions::from_mode(mode)).unwrap();
        }
    }

    #[test]
    fn a_machine_gets_the_fingerprint_of_the_shared_vectors() {
        let vectors: Value = serde_json::from_str(include_str!("../../../../tests/vectors/fingerprint.json")).unwrap();
        for case in vectors["cases"].as_array().unwrap() {
            let directory = tempfile::tempdir().unwrap();
            let (root, state) = (directory.path().join("root"), directory.path().join("state"));
            fs::create_dir_all(&state).unwrap();
            build(&root, &case["files"]);
            for (name, content) in case["state_dir"].as_object().into_iter().flatten() {
                let text = content.as_str().map_or_else(|| content.to_string(), str::to_owned);
                fs::write(state.join(name), text).unwrap();
            }
            let text = |member: &str| case[member].as_str().map(str::to_owned);
            let typed = text("license_key").unwrap();
            let license = License {
                key: pasted::license_key(&typed).unwrap(),
                typed: typed.into(),
                product: text("product"),
                instance: text("instance").unwrap_or_default(),
            };
            let surroundings = Surroundings {
                variable: &|name| case["env"][name].as_str().map(str::to_owned),
                state: Some(state.clone()),
                root: &root,
                host_name: text("hostname").unwrap_or_default(),
            };
            let machine = Machine::identify(&license, None, &surroundings).unwrap();
            let name = &case["name"];
            let found = (machine.fingerprint(), machine.fingerprint.grade.name());
            assert_eq!(
                found,
                (&*text("fingerprint").unwrap(), &*text("grade").unwrap()),
                "{name}"
            );
            machine.remember();
            let entries = fs::read_dir(&state).unwrap().map(|entry| entry.unwrap().path());
            let kept: BTreeMap<String, Value> = entries
                .filter_map(|path| Some((path.file_name()?.to_str()?.to_owned(), path)))
                .filter(|(name, _)| name.starts_with("machine-"))
                .map(|(name, path)| (name, serde_json::from_slice(&fs::read(path).unwrap()).unwrap()))
                .collect();
            assert_eq!(serde_json::to_value(kept).unwrap(), case["remembered"], "{name}");
        }
    }

    #[test]
    fn a_chosen_fingerprint_must_be_long_enough() {
        let refused = Machine::chosen("--hardware-id", " 'short' ", |_| false)
            .unwrap_err()
            .to_string();
        assert!(refused.starts_with("--hardware-id has 5 characters"), "{refused}");
    }
}
