//! Writes metrics that have a single value.

use std::fmt;
use std::time::Duration;

use ledger::time::At;
use prometheus_client::encoding::{DescriptorEncoder, EncodeMetric, MetricEncoder};
use prometheus_client::metrics::MetricType;
use prometheus_client::metrics::counter::ConstCounter;
use prometheus_client::metrics::gauge::ConstGauge;
use prometheus_client::registry::Unit;

pub fn gauge(encoder: &mut DescriptorEncoder, name: &str, help: &str, value: i64) -> fmt::Result {
    ConstGauge::new(value).encode(encoder.encode_descriptor(name, help, None, MetricType::Gauge)?)
}

pub fn counter(encoder: &mut DescriptorEncoder, name: &str, help: &str, value: u64) -> fmt::Result {
    let metric: MetricEncoder<'_> = encoder.encode_descriptor(name, help, None, MetricType::Counter)?;
    ConstCounter::new(value).encode(metric)
}

/// Writes a gauge with the value 1 for each set of labels. The OpenMetrics type `info` is not used, because many
/// collectors reject it.
pub fn info<const N: usize>(
    encoder: &mut DescriptorEncoder,
    name: &str,
    help: &str,
    sets: impl IntoIterator<Item = [(&'static str, String); N]>,
) -> fmt::Result {
    let mut family = encoder.encode_descriptor(name, help, None, MetricType::Gauge)?;
    sets.into_iter()
        .try_for_each(|labels| family.encode_family(&labels)?.encode_gauge(&1_i64))
}

pub fn time(encoder: &mut DescriptorEncoder, name: &str, help: &str, at: At) -> fmt::Result {
    seconds(encoder, name, help, Duration::from_millis(at.ms()))
}

pub fn seconds(encoder: &mut DescriptorEncoder, name: &str, help: &str, value: Duration) -> fmt::Result {
    let descriptor = encoder.encode_descriptor(name, help, Some(&Unit::Seconds), MetricType::Gauge)?;
    ConstGauge::new(value.as_secs_f64()).encode(descriptor)
}

pub fn whole(number: u64) -> i64 {
    i64::try_from(number).unwrap_or(i64::MAX)
}

pub fn count(number: usize) -> i64 {
    i64::try_from(number).unwrap_or(i64::MAX)
}
