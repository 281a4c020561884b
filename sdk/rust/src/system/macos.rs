//! macOS.

use std::ffi::CStr;

use system_configuration::core_foundation::array::CFArray;
use system_configuration::core_foundation::base::{CFType, TCFType};
use system_configuration::core_foundation::number::CFNumber;
use system_configuration::core_foundation::string::CFString;
use system_configuration::dynamic_store::SCDynamicStoreBuilder;

use super::{PlatformIds, ProxySettings};
use crate::digest::hex;

pub(crate) fn boot_id() -> String {
    let mut buffer = [0_u8; 64];
    let mut size = buffer.len();
    // SAFETY: the call writes at most `size` bytes.
    unsafe {
        libc::sysctlbyname(
            c"kern.bootsessionuuid".as_ptr(),
            buffer.as_mut_ptr().cast(),
            &raw mut size,
            std::ptr::null_mut(),
            0,
        );
    }
    CStr::from_bytes_until_nul(&buffer)
        .unwrap_or_default()
        .to_string_lossy()
        .into_owned()
}

#[allow(clippy::unnecessary_wraps, reason = "Linux has none")]
pub(crate) fn platform_ids() -> Option<PlatformIds> {
    let mut uuid = [0_u8; 16];
    let within = libc::timespec { tv_sec: 5, tv_nsec: 0 };
    // SAFETY: the call writes 16 bytes.
    let is_found = unsafe { libc::gethostuuid(uuid.as_mut_ptr(), &raw const within) } == 0;
    let id = is_found.then(|| [0..4, 4..6, 6..8, 8..10, 10..16].map(|part| hex(&uuid[part])).join("-"));
    Some(PlatformIds {
        id,
        is_of_board: true,
        ..PlatformIds::default()
    })
}

pub(crate) fn proxy_settings() -> ProxySettings {
    let Some(all) = SCDynamicStoreBuilder::new("usher")
        .build()
        .and_then(|store| store.get_proxies())
    else {
        return ProxySettings::default();
    };
    let value = |name: &str| all.find(CFString::new(name)).map(|value| value.clone());
    let number = |name: &str| value(name)?.downcast::<CFNumber>()?.to_i32();
    let text = |value: CFType| Some(value.downcast::<CFString>()?.to_string());
    let proxy = |kind: &str| {
        number(&format!("{kind}Enable")).filter(|on| *on == 1)?;
        Some(format!(
            "{}:{}",
            text(value(&format!("{kind}Proxy"))?)?,
            number(&format!("{kind}Port"))?
        ))
    };
    let list = value("ExceptionsList").and_then(|list| list.downcast::<CFArray>());
    // SAFETY: the items of a property list are Core Foundation objects, which the list keeps alive.
    let item = |item| text(unsafe { CFType::wrap_under_get_rule(item) });
    let mut exceptions: Vec<String> = list.iter().flat_map(CFArray::get_all_values).filter_map(item).collect();
    exceptions.extend((number("ExcludeSimpleHostnames") == Some(1)).then(|| "<local>".to_owned()));
    ProxySettings {
        http: proxy("HTTP"),
        https: proxy("HTTPS"),
        exceptions: exceptions.join(","),
        has_script: number("ProxyAutoConfigEnable") == Some(1),
    }
}
