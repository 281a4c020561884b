//! Rules for the dependencies between crates, and for the imports between files, read from their `use` lines and from
//! the paths in their code.
//!
//! A name that is re-exported with `pub use` counts as an import from the file that defines it. Imports of a module from
//! its own submodules are not counted.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use crate::{none, root, sources};

/// The path of a module or of an item in it, below its crate.
type Name = Vec<String>;

/// The imports between the files of a crate.
pub(crate) struct Imports(pub(crate) BTreeMap<String, BTreeSet<String>>);

impl Imports {
    /// Reads the crate whose modules are in `directory`, such as `raft/src`.
    pub(crate) fn of_crate(root: &Path, directory: &str) -> Self {
        let mut files = BTreeMap::new();
        for path in sources(&root.join(directory), &[".rs"]) {
            let below = path.strip_prefix(root.join(directory)).unwrap().with_extension("");
            let mut module: Name = below.iter().map(|part| part.to_str().unwrap().to_owned()).collect();
            module.pop_if(|last| ["mod", "lib", "main"].contains(&last.as_str()));
            files.insert(module, path);
        }
        let mut used = Vec::new();
        let mut passed_on = BTreeMap::new();
        for (module, path) in &files {
            for (is_public, name) in uses(&std::fs::read_to_string(path).unwrap()) {
                let Some(item) = absolute(&files, module, &name) else {
                    continue;
                };
                // A private import of the crate's root is visible in the whole crate.
                if is_public || module.is_empty() {
                    passed_on.insert([&module[..], &name[name.len() - 1..]].concat(), item.clone());
                }
                used.push((module, item));
            }
        }
        let file = |module: &Name| files[module].strip_prefix(root).unwrap().display().to_string();
        let mut imports: BTreeMap<_, BTreeSet<_>> =
            files.keys().map(|module| (file(module), BTreeSet::new())).collect();
        for (module, item) in used {
            let defined_in = owner(&files, &passed_on, &item);
            if !defined_in.starts_with(module) {
                imports.get_mut(&file(module)).unwrap().insert(file(&defined_in));
            }
        }
        Self(imports)
    }

    /// Each import: the file that has it, and the file that it names.
    fn pairs(&self) -> impl Iterator<Item = (&str, &str)> {
        let imports = self.0.iter();
        imports.flat_map(|(from, to)| to.iter().map(move |to| (from.as_str(), to.as_str())))
    }
}

/// The names that a file imports, and whether it re-exports them. Its unit tests are not read.
fn uses(text: &str) -> Vec<(bool, Name)> {
    let mut lines = text.split("\n#[cfg(test)]\nmod ").next().unwrap().lines();
    let mut found = Vec::new();
    while let Some(line) = lines.next() {
        let line = line.split("//").next().unwrap();
        let Some((visibility, first)) = line.trim_start().split_once("use ") else {
            found.extend(paths(line).map(|name| (false, name)));
            continue;
        };
        let is_public = visibility.starts_with("pub") && visibility.ends_with(' ');
        if !is_public && !visibility.is_empty() {
            continue;
        }
        let mut tree = first.to_owned();
        while !tree.contains(';') {
            tree += lines
                .next()
                .unwrap_or_else(|| panic!("no semicolon after {line}"))
                .trim();
        }
        let names = leaves(tree.split(';').next().unwrap());
        found.extend(names.into_iter().map(|name| (is_public, name)));
    }
    found
}

/// The paths in a line of code that begin with `crate` or `super`, as in `crate::clock::now()`.
fn paths(line: &str) -> impl Iterator<Item = Name> {
    let line = if line.contains("pub(in ") { "" } else { line };
    let words = line.split(|char: char| !char.is_alphanumeric() && !"_:".contains(char));
    let paths = words.filter(|word| word.starts_with("crate::") || word.starts_with("super::"));
    // Skip `crate::$module` in a macro, which names no file.
    let paths = paths.filter(|path| !path.ends_with("::"));
    paths.map(|path| path.split("::").map(str::to_owned).collect())
}

/// Expands a `use` tree. For example, `a::{b, c::{self, D}}` gives `a::b`, `a::c` and `a::c::D`.
fn leaves(tree: &str) -> Vec<Name> {
    let Some((before, braced)) = tree.split_once('{') else {
        let name = tree.split(" as ").next().unwrap().trim();
        let mut name: Name = name.split("::").map(str::to_owned).collect();
        name.pop_if(|last| last == "self");
        return vec![name];
    };
    let mut depth = 0;
    let branches = braced.trim_end().trim_end_matches('}').split(|c| {
        depth += i32::from(c == '{') - i32::from(c == '}');
        c == ',' && depth == 0
    });
    let branches = branches.filter(|branch| !branch.trim().is_empty());
    branches
        .flat_map(|branch| leaves(&format!("{before}{}", branch.trim())))
        .collect()
}

/// Resolves `name`, as written in `module`, to a path from the crate's root. Returns `None` for another crate's item.
fn absolute<T>(files: &BTreeMap<Name, T>, module: &[String], name: &[String]) -> Option<Name> {
    let ups = name.iter().take_while(|part| *part == "super").count();
    match name.first()?.as_str() {
        "crate" => Some(name[1..].to_vec()),
        "self" => Some([module, &name[1..]].concat()),
        "super" => Some([&module[..module.len() - ups], &name[ups..]].concat()),
        first => {
            let child = [module, &[first.to_owned()]].concat();
            let is_below = files.keys().any(|file| file.starts_with(&child));
            is_below.then(|| [module, name].concat())
        }
    }
}

/// The module that defines an item.
fn owner<T>(files: &BTreeMap<Name, T>, passed_on: &BTreeMap<Name, Name>, item: &[String]) -> Name {
    let length = (0..=item.len())
        .rev()
        .find(|length| files.contains_key(&item[..*length]));
    let module = &item[..length.expect("the crate's root is a module")];
    let next = item.get(..=module.len()).and_then(|name| passed_on.get(name));
    match next {
        Some(next) if next != item => owner(files, passed_on, &[next, &item[module.len() + 1..]].concat()),
        _ => module.to_vec(),
    }
}

/// The crates of the server by layer, the lowest first. A crate may depend only on lower layers.
const SERVER_LAYERS: [&[&str]; 8] = [
    &["node", "analytics"],
    &["api"],
    &["licenses"],
    &["notices"],
    &["reports"],
    &["people", "sites"],
    &["billing", "seats"],
    &["meters", "privacy"],
];

/// A crate of the server is split before it has this many lines.
const CRATE_LINES_MAX: usize = 20_000;

#[test]
fn crates_of_the_server_depend_only_on_lower_layers() {
    let layer = |name: &str| {
        let layer = SERVER_LAYERS.iter().position(|names| names.contains(&name));
        layer.unwrap_or_else(|| panic!("server/{name} is missing in SERVER_LAYERS"))
    };
    let mut found = Vec::new();
    for manifest in sources(&root().join("server"), &["Cargo.toml"]) {
        let name = manifest.parent().unwrap().file_name().unwrap().to_str().unwrap();
        let text = std::fs::read_to_string(&manifest).unwrap();
        let used = text
            .lines()
            .take_while(|line| *line != "[dev-dependencies]")
            .filter_map(|line| line.strip_prefix("usher-")?.split(['.', ' ']).next());
        let wrong = used.filter(|used| name != "server" && layer(used) >= layer(name));
        found.extend(wrong.map(|used| format!("server/{name} depends on server/{used}")));
    }
    none(&found, "a crate may depend only on a lower layer of SERVER_LAYERS");
}

#[test]
fn each_server_crate_stays_below_the_line_limit() {
    let lines = |directory: &String| -> usize {
        let files = sources(&root().join(directory), &[".rs"]).into_iter();
        files
            .map(|file| std::fs::read_to_string(file).unwrap().lines().count())
            .sum()
    };
    let mut large = server_sources();
    large.retain(|directory| lines(directory) > CRATE_LINES_MAX);
    none(&large, "split these crates by subject");
}

/// The `src` folder of each crate of the server.
pub(crate) fn server_sources() -> Vec<String> {
    let below = SERVER_LAYERS
        .into_iter()
        .flatten()
        .map(|name| format!("server/{name}/src"));
    below.chain(["server/src".to_owned()]).collect()
}

/// The layers of `ledger`, lowest first, by folder or file name. A file belongs to the first layer that its path
/// names.
const LEDGER_STEPS: [&str; 8] = [
    "base",
    "types",
    "schema",
    "state",
    "ledger",
    "rules",
    "dispatch",
    "invariants",
];

#[test]
fn files_of_the_ledger_import_only_from_their_own_or_a_lower_layer() {
    let step = |file: &str| {
        let mut names = file.trim_end_matches(".rs").split('/').skip(2);
        names.find_map(|name| LEDGER_STEPS.iter().position(|step| *step == name))
    };
    let imports = Imports::of_crate(&root(), "ledger/src");
    let is_list =
        |file: &str| file.ends_with("/lib.rs") || (file.ends_with("/mod.rs") && file.matches('/').count() == 3);
    let outside = imports.0.keys().filter(|file| step(file).is_none() && !is_list(file));
    none(
        &outside.cloned().collect::<Vec<_>>(),
        "put these files into a step of LEDGER_STEPS",
    );
    let upward = imports
        .pairs()
        .filter(|(from, to)| step(to).is_none() || step(from) < step(to));
    let found: Vec<_> = upward.map(|(from, to)| format!("{from} imports {to}")).collect();
    assert!(imports.pairs().count() > 500, "the imports are found");
    none(
        &found,
        "a file may import only from its own or an earlier step of LEDGER_STEPS",
    );
}

#[test]
fn imports_are_read_from_use_lines_and_from_paths_in_code() {
    let text =
        "pub use crate::a::{B, c};\nfn f() { super::d::g() } // crate::e\n#[cfg(test)]\nmod tests { use crate::h; }";
    let found = uses(text)
        .into_iter()
        .map(|(is_public, name)| (is_public, name.join("::")));
    let expected = [(true, "crate::a::B"), (true, "crate::a::c"), (false, "super::d::g")];
    assert_eq!(
        found.collect::<Vec<_>>(),
        expected.map(|(is_public, name)| (is_public, name.to_owned()))
    );
}
