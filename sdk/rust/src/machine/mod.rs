//! The fingerprint of this machine, which is sent as `hardware_id`, and its machine mark.
//!
//! All SDKs use the same rule, so a machine takes one seat regardless of the client. `tests/vectors/README.md` describes
//! the rule and has its test vectors. `hardware` reads the machine's ids, `memory` keeps the fingerprint when they change.
//! `parts` is what a permit is bound to.

mod fingerprint;
mod hardware;
mod memory;
mod parts;

use std::path::{Path, PathBuf};

use zeroize::Zeroizing;

pub(crate) use self::fingerprint::Grade;
use self::fingerprint::{Fingerprint, machine_mark, pod_ids};
use self::hardware::Hardware;
pub(crate) use self::parts::{PartIds, Parts};
use crate::error::Error;
use crate::files::StateName;
use crate::system;
use crate::variables::{self, Given, Variables};

/// The allowed length of a chosen fingerprint.
const CHOSEN_CHARS: std::ops::RangeInclusive<usize> = 8..=256;
const MEASURED_CHARS: usize = 64;

/// The parts of the license and the request on which a fingerprint depends.
#[derive(Clone, Default)]
pub(crate) struct License {
    /// The license key in its normal form, and as it was typed. Both are empty if the application has only a permit.
    pub(crate) key: Zeroizing<String>,
    pub(crate) typed: Zeroizing<String>,
    /// Without a key: the prefix of the key that acquired the permit.
    pub(crate) former_prefix: String,
    /// The product, if the program names one.
    pub(crate) product: Option<String>,
    /// The instance on its machine; empty if there is none.
    pub(crate) instance: String,
}

/// The part of a key before the first dash, which stands for the product.
fn prefix(key: &str) -> &str {
    key.split('-').next().unwrap_or_default()
}

impl License {
    pub(crate) fn prefix(&self) -> &str {
        if self.key.is_empty() {
            &self.former_prefix
        } else {
            prefix(&self.key)
        }
    }

    /// The same request for a permit whose key had this prefix.
    pub(crate) fn without_key(&self, prefix: &str) -> Self {
        Self {
            key: Zeroizing::default(),
            typed: Zeroizing::default(),
            former_prefix: prefix.to_owned(),
            ..self.clone()
        }
    }

    /// The names that the state file of a fingerprint can have; the first is the one that is used today.
    pub(crate) fn names(&self, fingerprint: &str) -> [StateName; 4] {
        let name = |key: &str, scope: &str| StateName::new([key, fingerprint, scope, &self.instance]);
        let [normal, typed, lower] = self.spellings().map(|key| name(&key, self.scope_of(&key)));
        // An earlier version of the application may not have named its product.
        [normal, typed, lower, name(&self.key, self.prefix())]
    }

    /// The name of a state file for jobs that name units. No instance has a line break in its name.
    pub(crate) fn slot(&self, fingerprint: &str, number: usize) -> StateName {
        let instance = format!("{}\n{number}", self.instance);
        StateName::new([&self.key, fingerprint, self.scope_of(&self.key), &instance])
    }

    fn scope_of<'a>(&'a self, key: &'a str) -> &'a str {
        self.product
            .as_deref()
            .unwrap_or_else(|| if key.is_empty() { self.prefix() } else { prefix(key) })
    }

    /// The spellings of the key that version 0.1.0 of the Python SDK may have used; the normal form comes first.
    fn spellings(&self) -> [Zeroizing<String>; 3] {
        let typed = Zeroizing::new(self.typed.trim().to_owned());
        [self.key.clone(), typed, Zeroizing::new(self.key.to_lowercase())]
    }
}

pub(crate) struct Machine {
    pub(crate) fingerprint: Fingerprint,
    /// Measured at every start. A chosen or ephemeral fingerprint has none.
    pub(crate) mark: Option<String>,
    /// The ids of the parts of a permit. A pod has none, nor has a fingerprint that is ephemeral or not this machine's own.
    pub(crate) part_ids: PartIds,
    /// Where the fingerprint is remembered, and by which hardware.
    memory: Option<(PathBuf, Hardware)>,
}

impl Machine {
    /// Determines the fingerprint. `chosen` is the program's option, `directory` that of the state files.
    pub(crate) fn identify(
        license: &License,
        chosen: Option<&str>,
        env: &Variables,
        directory: Option<&Path>,
    ) -> Result<Self, Error> {
        let measure = |license: &License| {
            Self::measured(
                license,
                env,
                directory,
                Hardware::of_this_machine(),
                &system::host_name(),
            )
        };
        let Some(named) = Given::option("hardware_id", chosen).or_else(|| env.find(variables::FINGERPRINT)) else {
            return Ok(measure(license));
        };
        let mut machine = Self::chosen(&named, is_known(license, directory))?;
        // `usher run` passes this machine's own fingerprint on, and may not know the product.
        let value = &machine.fingerprint.value;
        if value.len() == MEASURED_CHARS {
            let without_product = License {
                product: None,
                ..license.clone()
            };
            let mut own = [license, &without_product].into_iter().map(measure);
            if let Some(own) = own.find(|own| own.fingerprint.value == *value) {
                machine.part_ids = own.part_ids;
            }
        }
        Ok(machine)
    }

    /// Stores the fingerprint for the next start, if possible.
    pub(crate) fn remember(&self) {
        if let Some((path, hardware)) = &self.memory {
            memory::keep(path, &self.fingerprint, hardware);
        }
    }

    /// Lets keys with this prefix find the same fingerprint. Returns `false` if they already have another one.
    pub(crate) fn remember_for(&self, prefix: &str) -> bool {
        let Some((path, hardware)) = &self.memory else {
            return true;
        };
        let path = path.with_file_name(memory::file_name(hardware, prefix));
        if memory::recall(&path, hardware).is_none() {
            memory::keep(&path, &self.fingerprint, hardware);
        }
        memory::recall(&path, hardware).is_some_and(|found| found.value == self.fingerprint.value)
    }

    /// A fingerprint that the user has chosen. Version 0.1.0 of the Python SDK kept the quotes around it.
    fn chosen(named: &Given, is_known: impl Fn(&str) -> bool) -> Result<Self, Error> {
        let name = pasted::name(&named.text);
        let value = if !is_known(name) && is_known(&named.text) {
            &named.text
        } else {
            name
        };
        let (source, count) = (named.source.clone(), value.chars().count());
        if !CHOSEN_CHARS.contains(&count) {
            return Err(Error::configuration(format!(
                "{source} has {count} characters; choose a value of 8 to 256 characters that no other machine has."
            )));
        }
        let fingerprint = Fingerprint {
            value: value.to_owned(),
            grade: Grade::Strong,
            source,
        };
        Ok(Self {
            fingerprint,
            mark: None,
            part_ids: PartIds::default(),
            memory: None,
        })
    }

    fn measured(
        license: &License,
        env: &Variables,
        directory: Option<&Path>,
        hardware: Hardware,
        host_name: &str,
    ) -> Self {
        let scope = license.scope_of(&license.key);
        if env.get("KUBERNETES_SERVICE_HOST").is_some() {
            let (ids, grade) = pod_ids(|name| env.get(name), host_name);
            let mark = (grade != Grade::Ephemeral).then(|| machine_mark(&ids));
            return Self {
                fingerprint: Fingerprint::of(scope, &ids, grade),
                mark,
                part_ids: PartIds::default(),
                memory: None,
            };
        }
        let found = hardware.fingerprint(scope, host_name);
        if found.grade == Grade::Ephemeral {
            return Self {
                fingerprint: found,
                mark: None,
                part_ids: PartIds::default(),
                memory: None,
            };
        }
        let path = directory.map(|directory| directory.join(memory::file_name(&hardware, license.prefix())));
        let remembered = path.as_deref().and_then(|path| memory::recall(path, &hardware));
        let fingerprint = remembered.unwrap_or_else(|| {
            let is_known = is_known(license, directory);
            let mut former = hardware.former_ids().flat_map(|ids| {
                let hashed = |key: Zeroizing<String>| Fingerprint::of(license.scope_of(&key), &ids, found.grade).value;
                license.spellings().map(hashed)
            });
            let value = former
                .find(|value| is_known(value))
                .unwrap_or_else(|| found.value.clone());
            Fingerprint { value, ..found.clone() }
        });
        let mark = Some(machine_mark(&hardware.mark_ids()));
        Self {
            fingerprint,
            mark,
            part_ids: hardware.part_ids(),
            memory: path.map(|path| (path, hardware)),
        }
    }
}

/// A test for whether a state file or its lock was named by a fingerprint.
fn is_known(license: &License, directory: Option<&Path>) -> impl Fn(&str) -> bool {
    let used = memory::state_files(directory);
    move |fingerprint| license.names(fingerprint).iter().any(|name| used.contains(&name.stem))
}

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use std::collections::BTreeMap;
    use std::fs;
    use std::os::unix::fs::{PermissionsExt, symlink};

    use serde_json::Value;

    use super::*;

    fn vectors(name: &str) -> Vec<Value> {
        let all: Value = serde_json::from_str(include_str!("../../../../tests/vectors/fingerprint.json")).unwrap();
        all[name].as_array().filter(|cases| !cases.is_empty()).unwrap().clone()
    }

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
        for case in &vectors("cases") {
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
                ..License::default()
            };
            let set = case["env"].as_object().into_iter().flatten();
            let env: Variables = set
                .map(|(name, text)| (name.clone(), text.as_str().unwrap().to_owned()))
                .collect();
            let machine = match env.find(variables::FINGERPRINT) {
                Some(_) => Machine::identify(&license, None, &env, Some(&state)).unwrap(),
                None => Machine::measured(
                    &license,
                    &env,
                    Some(&state),
                    Hardware::read(&root),
                    &text("hostname").unwrap_or_default(),
                ),
            };
            let name = &case["name"];
            let found = (&*machine.fingerprint.value, machine.fingerprint.grade.name());
            assert_eq!(
                found,
                (&*text("fingerprint").unwrap(), &*text("grade").unwrap()),
                "{name}"
            );
            assert_eq!(machine.mark, text("mark"), "{name}");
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
    fn windows_and_macos_get_the_fingerprint_of_the_shared_vectors() {
        for case in vectors("platforms") {
            let text = |member: &str| case[member].as_str().unwrap().to_owned();
            let digits = text("smbios");
            let bytes = (0..digits.len())
                .step_by(2)
                .map(|at| u8::from_str_radix(&digits[at..at + 2], 16).unwrap());
            let hardware = Hardware::of_platform(system::PlatformIds {
                id: Some(text("platform_id")),
                firmware_tables: bytes.collect(),
                ..system::PlatformIds::default()
            });
            let license = License {
                key: text("license_key").into(),
                ..License::default()
            };
            let machine = Machine::measured(&license, &Variables::default(), None, hardware, "");
            assert_eq!(
                (machine.fingerprint.value, machine.mark),
                (text("fingerprint"), Some(text("mark"))),
                "{}",
                case["name"]
            );
        }
    }

    fn hardware_vectors(name: &str) -> Vec<Value> {
        let all: Value = serde_json::from_str(include_str!("../../../../tests/vectors/hardware.json")).unwrap();
        all[name].as_array().filter(|cases| !cases.is_empty()).unwrap().clone()
    }

    fn assert_header(case: &Value, hardware: Hardware) {
        let set = case["env"].as_object().into_iter().flatten();
        let env: Variables = set
            .map(|(name, text)| (name.clone(), text.as_str().unwrap().to_owned()))
            .collect();
        let machine = match env.find(variables::FINGERPRINT) {
            Some(_) => Machine::identify(&License::default(), None, &env, None).unwrap(),
            None => Machine::measured(&License::default(), &env, None, hardware, "host"),
        };
        assert_eq!(
            Parts::new(&machine.part_ids, "").header(),
            case["header"],
            "{}",
            case["name"]
        );
    }

    #[test]
    fn linux_has_the_parts_of_the_shared_vectors() {
        for case in hardware_vectors("cases") {
            let root = tempfile::tempdir().unwrap();
            build(root.path(), &case["files"]);
            assert_header(&case, Hardware::read(root.path()));
        }
    }

    #[test]
    fn windows_and_macos_have_the_parts_of_the_shared_vectors() {
        let bytes = |digits: &Value| {
            let digits = digits.as_str().unwrap_or_default().replace(':', "");
            let byte = |at: usize| u8::from_str_radix(&digits[at..at + 2], 16).unwrap();
            (0..digits.len()).step_by(2).map(byte).collect::<Vec<u8>>()
        };
        let adapter = |row: &Value| system::Adapter {
            kind: row["type"].as_u64().unwrap().try_into().unwrap(),
            flags: row["flags"].as_u64().unwrap().try_into().unwrap(),
            address: bytes(&row["address"]).try_into().unwrap(),
        };
        for case in hardware_vectors("platforms") {
            let rows = case["adapters"].as_array().unwrap().iter();
            let ids = system::PlatformIds {
                id: case["platform_id"].as_str().map(str::to_owned),
                is_of_board: case["system"] == "macos",
                adapters: rows.filter(|row| row["length"] == 6).map(adapter).collect(),
                firmware_tables: [vec![0; 8], vec![1, 24, 0, 0, 0, 0, 0, 0], bytes(&case["firmware_id"])].concat(),
            };
            assert_header(&case, Hardware::of_platform(ids));
        }
    }

    #[test]
    fn a_chosen_fingerprint_must_be_long_enough() {
        let refused = Machine::chosen(&Given::option("hardware_id", Some(" 'short' ")).unwrap(), |_| false)
            .err()
            .unwrap()
            .to_string();
        assert!(refused.starts_with("hardware_id has 5 characters"), "{refused}");
    }
}
