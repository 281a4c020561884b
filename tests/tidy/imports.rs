//! Rules for the imports between files, read from their `use` lines.
//!
//! A name that is re-exported with `pub use` counts as an import from the file that defines it. Imports of a module from
//! its own submodules are not counted.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use crate::{none, root, sources};

/// The path of a module or of an item in it, below its crate.
type Name = Vec<String>;

/// The imports between the files of a crate.
struct Imports(BTreeMap<String, BTreeSet<String>>);

impl Imports {
    /// Reads the crate whose modules are in `directory`, such as `raft/src`.
    fn of_crate(root: &Path, directory: &str) -> Self {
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
                if is_public {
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

    /// All circles: sets of files in which each file reaches all others through imports.
    fn circles(&self) -> BTreeSet<BTreeSet<&str>> {
        let reached: BTreeMap<&str, BTreeSet<&str>> = self.0.keys().map(|from| (&**from, self.reached(from))).collect();
        reached
            .iter()
            .map(|(from, to)| to.iter().copied().filter(|to| reached[to].contains(from)).collect())
            .filter(|circle: &BTreeSet<&str>| !circle.is_empty())
            .collect()
    }

    fn reached(&self, from: &str) -> BTreeSet<&str> {
        let mut reached = BTreeSet::new();
        let mut next: Vec<&String> = self.0[from].iter().collect();
        while let Some(file) = next.pop() {
            if reached.insert(file.as_str()) {
                next.extend(&self.0[file]);
            }
        }
        reached
    }
}

/// The names in the `use` lines of a file, and whether it re-exports them. Its unit tests are not read.
fn uses(text: &str) -> Vec<(bool, Name)> {
    let mut lines = text.split("\n#[cfg(test)]\nmod ").next().unwrap().lines();
    let mut found = Vec::new();
    while let Some(line) = lines.next() {
        let Some((visibility, first)) = line.trim_start().split_once("use ") else {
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

/// The names in `a::{b, c::{self, D}}`: `a::b`, `a::c` and `a::c::D`.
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

/// The path in the crate of what `module` calls `name`, or `None` if it belongs to another crate.
fn absolute<T>(files: &BTreeMap<Name, T>, module: &[String], name: &[String]) -> Option<Name> {
    let ups = name.iter().take_while(|part| *part == "super").count();
    match name.first()?.as_str() {
        "crate" => Some(name[1..].to_vec()),
        "self" => Some([module, &name[1..]].concat()),
        "super" => Some([&module[..module.len() - ups], &name[ups..]].concat()),
        first => {
            let is_below = files.contains_key(&[module, &[first.to_owned()]].concat());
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

/// The folders of `server/src/api` by layer, the lowest first. A folder may import only from lower layers.
const API_LAYERS: [&[&str]; 8] = [
    &["http"],
    &["auth"],
    &["catalogue", "cluster"],
    &["licenses", "people"],
    &["sessions", "history", "import"],
    &["audit", "analytics", "refusals", "sites"],
    &["seats", "billing", "mail", "sign_up", "webhooks"],
    &["loans", "openapi"],
];

#[test]
fn api_folders_import_only_from_lower_layers() {
    let layer = |file: &str| {
        let folder = file.strip_prefix("server/src/api/")?.split_once('/')?.0;
        let layer = API_LAYERS.iter().position(|folders| folders.contains(&folder));
        Some((
            layer.unwrap_or_else(|| panic!("server/src/api/{folder} is missing in API_LAYERS")),
            folder.to_owned(),
        ))
    };
    let imports = Imports::of_crate(&root(), "server/src");
    let found = imports.pairs().filter_map(|(from, to)| {
        let ((from_layer, from_folder), (to_layer, to_folder)) = (layer(from)?, layer(to)?);
        (from_folder != to_folder && from_layer <= to_layer).then(|| format!("{from} imports {to}"))
    });
    none(
        &found.collect::<Vec<_>>(),
        "a folder may import only from a lower layer of API_LAYERS",
    );
}

/// The largest number of files that may import each other in a circle.
const CIRCLE_MAX: usize = 3;

/// `cargo test --test tidy circle` runs this check alone and lists the imports of each circle.
#[test]
fn no_circle_of_imports_has_more_than_three_files() {
    let mut found = Vec::new();
    for directory in [
        "src",
        "server/src",
        "licensing/src",
        "trust/src",
        "storage/src",
        "raft/src",
        "libs/backup/src",
        "libs/pasted/src",
        "libs/spreadsheet/src",
        "chaos-tests/src",
    ] {
        let imports = Imports::of_crate(&root(), directory);
        for circle in imports.circles().iter().filter(|circle| circle.len() > CIRCLE_MAX) {
            let inside = |(from, to): &(&str, &str)| circle.contains(from) && circle.contains(to);
            found.push(format!("{} files:", circle.len()));
            found.extend(
                imports
                    .pairs()
                    .filter(inside)
                    .map(|(from, to)| format!("  {from} imports {to}")),
            );
        }
    }
    none(
        &found,
        "these files import each other in a circle: move the shared definitions to a separate file",
    );
}
