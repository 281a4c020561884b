//! What a client reports about itself.

use std::fmt;
use std::sync::Arc;

use serde::de::Visitor;
use serde::ser::SerializeStruct;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::footprint::text_bytes;

/// Information that a client reports. It is shown to operators and not verified.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ClientInfo {
    /// The instance, if several run on the machine.
    #[serde(default, deserialize_with = "text")]
    pub instance: Option<Arc<str>>,
    /// The client's host's name.
    #[serde(default, deserialize_with = "text")]
    pub hostname: Option<Arc<str>>,
    /// The application's name.
    #[serde(default, deserialize_with = "text")]
    pub app: Option<Arc<str>>,
    /// The application's version.
    #[serde(default, deserialize_with = "text")]
    pub version: Option<Arc<str>>,
    /// The operating system.
    #[serde(default, deserialize_with = "text")]
    pub os: Option<Arc<str>>,
    /// The SDK and its version.
    #[serde(default, deserialize_with = "text")]
    pub sdk: Option<Arc<str>>,
}

/// Decodes a text with one allocation. By default, serde would first allocate a `String` and then copy it.
fn text<'de, D: Deserializer<'de>>(from: D) -> Result<Option<Arc<str>>, D::Error> {
    struct Text;

    impl<'de> Visitor<'de> for Text {
        type Value = Option<Arc<str>>;

        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str("a string")
        }

        fn visit_none<E>(self) -> Result<Self::Value, E> {
            Ok(None)
        }

        fn visit_some<D: Deserializer<'de>>(self, from: D) -> Result<Self::Value, D::Error> {
            from.deserialize_str(self)
        }

        fn visit_str<E>(self, text: &str) -> Result<Self::Value, E> {
            Ok(Some(text.into()))
        }
    }

    from.deserialize_option(Text)
}

impl ClientInfo {
    /// All texts, in the order of the fields.
    fn texts(&self) -> [Option<&str>; 6] {
        [
            &self.instance,
            &self.hostname,
            &self.app,
            &self.version,
            &self.os,
            &self.sdk,
        ]
        .map(Option::as_deref)
    }

    /// A copy without the instance and the host name, so that it describes only the program.
    pub(crate) fn without_names(&self) -> Self {
        Self {
            instance: None,
            hostname: None,
            app: self.app.clone(),
            version: self.version.clone(),
            os: self.os.clone(),
            sdk: self.sdk.clone(),
        }
    }

    pub(crate) fn bytes(&self) -> u64 {
        client_bytes(self.texts())
    }
}

/// The [`ClientInfo`] of a session, in half the memory. It is serialised exactly like a `ClientInfo`.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(from = "ClientInfo")]
pub struct SessionClient {
    /// Everything except the instance and the host name. Most sessions share this value with many others.
    pub program: Arc<ClientInfo>,
    /// The instance and the host name, concatenated.
    names: Box<str>,
    instance_len: u32,
    has_instance: bool,
    has_hostname: bool,
}

impl SessionClient {
    pub(crate) fn new(client: &ClientInfo, program: Arc<ClientInfo>) -> Self {
        let names = [&client.instance, &client.hostname].map(|name| name.as_deref().unwrap_or_default());
        Self {
            program,
            names: names.concat().into(),
            instance_len: u32::try_from(names[0].len()).expect("a row is smaller than 4 GiB"),
            has_instance: client.instance.is_some(),
            has_hostname: client.hostname.is_some(),
        }
    }

    /// The instance, which names the client's process.
    pub fn instance(&self) -> Option<&str> {
        self.has_instance.then(|| &self.names[..self.instance_len as usize])
    }

    /// The client's host's name.
    pub fn hostname(&self) -> Option<&str> {
        self.has_hostname.then(|| &self.names[self.instance_len as usize..])
    }

    /// All texts, in the order of the fields of [`ClientInfo`].
    fn texts(&self) -> [Option<&str>; 6] {
        let [_, _, app, version, os, sdk] = self.program.texts();
        [self.instance(), self.hostname(), app, version, os, sdk]
    }

    /// What the client has reported.
    pub fn info(&self) -> ClientInfo {
        ClientInfo {
            instance: self.instance().map(Arc::from),
            hostname: self.hostname().map(Arc::from),
            ..(*self.program).clone()
        }
    }

    pub(crate) fn bytes(&self) -> u64 {
        client_bytes(self.texts())
    }
}

impl From<ClientInfo> for SessionClient {
    fn from(mut client: ClientInfo) -> Self {
        let names = ClientInfo {
            instance: client.instance.take(),
            hostname: client.hostname.take(),
            ..ClientInfo::default()
        };
        Self::new(&names, Arc::new(client))
    }
}

impl Serialize for SessionClient {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        const FIELDS: [&str; 6] = ["instance", "hostname", "app", "version", "os", "sdk"];
        let mut client = serializer.serialize_struct("ClientInfo", FIELDS.len())?;
        for (field, text) in FIELDS.into_iter().zip(self.texts()) {
            client.serialize_field(field, &text)?;
        }
        client.end()
    }
}

/// The memory of a client with these texts. The application, version, system and SDK are not counted if they have a
/// usual length, because sessions share them.
fn client_bytes([instance, hostname, common @ ..]: [Option<&str>; 6]) -> u64 {
    let own = [instance, hostname].into_iter().flatten();
    size_of::<ClientInfo>() as u64 + text_bytes(own.chain(common.into_iter().flatten().filter(|text| text.len() > 32)))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::encoding::encode;

    proptest! {
        #[test]
        fn a_session_keeps_and_stores_what_its_client_reported(
            texts in prop::array::uniform6(prop::option::of("[aé]{0,3}")),
        ) {
            let [instance, hostname, app, version, os, sdk] = texts.map(|text| text.map(Arc::from));
            let reported = ClientInfo { instance, hostname, app, version, os, sdk };
            let kept = SessionClient::from(reported.clone());
            prop_assert_eq!(encode(&kept), encode(&reported));
            prop_assert_eq!(kept.info(), reported);
        }
    }
}
