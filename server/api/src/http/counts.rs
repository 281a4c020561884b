//! JSON objects whose keys are names of units or counted features.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt;
use std::marker::PhantomData;
use std::sync::Arc;

use ledger::sharing::{COUNT_MAX, Counts, NAME_FORM, NAMES_MAX, UNITS_MAX, is_unit_name};
use serde::de::{Error, MapAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use utoipa::openapi::{ObjectBuilder, RefOr, Schema, Type};
use utoipa::{PartialSchema, ToSchema};

/// Parses an object whose keys are unit or feature names. Case is ignored, and a duplicate name is an error.
pub fn by_name<'de, D, T>(deserializer: D) -> Result<BTreeMap<Arc<str>, T>, D::Error>
where
    D: Deserializer<'de>,
    T: Deserialize<'de>,
{
    struct Members<T>(PhantomData<T>);

    impl<'de, T: Deserialize<'de>> Visitor<'de> for Members<T> {
        type Value = BTreeMap<Arc<str>, T>;

        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str("an object by name")
        }

        fn visit_map<A: MapAccess<'de>>(self, mut members: A) -> Result<Self::Value, A::Error> {
            let mut read = BTreeMap::new();
            while let Some(mut name) = members.next_key::<String>()? {
                name.make_ascii_lowercase();
                if !is_unit_name(&name) {
                    return Err(A::Error::custom(NAME_FORM));
                }
                if read.insert(name.as_str().into(), members.next_value()?).is_some() {
                    return Err(A::Error::custom(format!("{name} is given twice; send it once")));
                }
                if read.len() > UNITS_MAX {
                    return Err(A::Error::custom(format!("name at most {UNITS_MAX}")));
                }
            }
            Ok(read)
        }
    }

    deserializer.deserialize_map(Members(PhantomData))
}

/// Counts of units and counted features by name.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CountsBody(pub Counts);

impl CountsBody {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl Serialize for CountsBody {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(&self.0)
    }
}

impl<'de> Deserialize<'de> for CountsBody {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let counts: Counts = by_name(deserializer)?;
        if counts.len() > NAMES_MAX {
            return Err(D::Error::custom(format!(
                "name at most {NAMES_MAX}, not {}",
                counts.len()
            )));
        }
        match counts.iter().find(|(_, count)| !(1..=COUNT_MAX).contains(count)) {
            Some((name, count)) => Err(D::Error::custom(format!(
                "give 1 to {COUNT_MAX} of {name}, not {count}"
            ))),
            None => Ok(Self(counts)),
        }
    }
}

impl PartialSchema for CountsBody {
    fn schema() -> RefOr<Schema> {
        let count = ObjectBuilder::new()
            .schema_type(Type::Integer)
            .minimum(Some(0))
            .maximum(Some(u32::MAX));
        ObjectBuilder::new()
            .schema_type(Type::Object)
            .description(Some(
                "Counts by the name of a unit or a counted feature. A request names at most 16, each with a count \
                 from 1 to 1,000,000,000.",
            ))
            .additional_properties(Some(count))
            .examples([serde_json::json!({"cores": 16})])
            .into()
    }
}

impl ToSchema for CountsBody {
    fn name() -> Cow<'static, str> {
        "Counts".into()
    }
}
