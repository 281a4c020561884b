package usher.client;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;

/**
 * A license server inside your test, with real HTTP and signatures; pass it to {@link SeatBuilder#fakeServer}. It has
 * one license with one seat, a heartbeat every five minutes and a day of offline grace. The clock of the server and of
 * its seats moves only by {@link #advance}.
 */
public final class FakeUsher implements AutoCloseable {
  private final Json started;

  private FakeUsher(Json started) {
    this.started = started;
  }

  /** Creates keys, and listens on the loopback address. */
  public static FakeUsher start() throws UsherException {
    return new FakeUsher(Bridge.call("start_fake"));
  }

  /** The key of the license, which is the default for {@link SeatBuilder#licenseKey}. */
  public String licenseKey() {
    return started.get("license_key").toString();
  }

  /** The key of a trial of 14 days. Use it with an empty license key. */
  public String trialKey() {
    return started.get("trial_key").toString();
  }

  /** How many seats are held or activated. */
  public long seatsInUse() {
    return control("seats_in_use", null);
  }

  /** How many requests wait in the queue. */
  public long waiting() {
    return control("waiting", null);
  }

  /** Sets the number of seats. */
  public void setSeats(int seats) {
    control("seats", seats);
  }

  /** Sets the amount of a unit, which adds up over sessions. */
  public void setUnit(String name, long amount) {
    control("unit", List.of(name, amount));
  }

  /** Adds a meter, or changes it and keeps what is used. It is never reset, and has no overage. */
  public void setMeter(String name, long allowance) {
    setMeter(name, allowance, 0);
  }

  /** Adds a meter of which a process may hold {@code offline} for use without the server. */
  public void setMeter(String name, long allowance, long offline) {
    control("meter", List.of(name, allowance, offline));
  }

  /** Adds a meter without a limit. */
  public void setUnlimitedMeter(String name) {
    control("meter", Arrays.asList(name, null, 0));
  }

  /** How much of a meter was reported. {@link Seat#meter} and a release report at once. */
  public long meterUsed(String name) {
    return control("meter_used", name);
  }

  /** Adds a feature. It takes effect with the server's next answer. */
  public void setEntitlement(String name) {
    control("feature", name);
  }

  /** Adds a numeric limit. It takes effect with the server's next answer. */
  public void setEntitlement(String name, long value) {
    control("integer", List.of(name, value));
  }

  /** Adds a text entitlement. It takes effect with the server's next answer. */
  public void setEntitlement(String name, String value) {
    control("text", List.of(name, value));
  }

  /** Switches the license to activations, which are checked once a day and work offline forever. */
  public void useActivations() {
    control("activations", null);
  }

  /** Switches the license to activations, which work offline for this time. */
  public void useActivations(Duration offlineFor) {
    control("activations", Bridge.seconds(offlineFor));
  }

  /** Ends an activation, as a person does in the portal. The machine learns of it at its next check. */
  public void endActivation(String id) {
    control("end_activation", id);
  }

  /** Sets the end of the license's updates. */
  public void setUpdatesUntil(Instant end) {
    control("updates_until", end.getEpochSecond());
  }

  /** Sets the plan's idle time. It takes effect with the server's next answer. */
  public void setIdle(Duration time) {
    control("idle", Bridge.seconds(time));
  }

  /** Sets whether the server is reachable. An unreachable server closes every connection without an answer. */
  public void setReachable(boolean isReachable) {
    control("reachable", isReachable);
  }

  /** Refuses acquires, heartbeats and checks with a code such as {@code LICENSE_EXPIRED}. */
  public void refuse(String code) {
    control("refuse", code);
  }

  /** Ends {@link #refuse}. */
  public void allow() {
    control("refuse", null);
  }

  /** Advances the clock. Seats make the calls that became due shortly afterwards, so wait for their events. */
  public void advance(Duration time) {
    control("advance", Bridge.seconds(time));
  }

  /** Stops the server, and deletes its state directory. */
  @Override
  public void close() {
    Bridge.callUnchecked("free", "handle", handle());
  }

  Object handle() {
    return started.get("handle").value();
  }

  private long control(String control, Object value) {
    return Bridge.callUnchecked("fake", "handle", handle(), "control", control, "value", value).integer().orElse(0);
  }
}
