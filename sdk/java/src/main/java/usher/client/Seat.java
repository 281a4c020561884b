package usher.client;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** A seat. It is held until you close it or the JVM ends. */
public final class Seat implements AutoCloseable {
  private final Object handle;
  private final String hardwareId;
  private final Listeners listeners;

  Seat(Json acquired) {
    handle = acquired.get("handle").value();
    hardwareId = acquired.get("hardware_id").toString();
    listeners = new Listeners(handle);
  }

  /** Returns a builder without settings, which reads everything from the environment. */
  public static SeatBuilder builder() {
    return new SeatBuilder();
  }

  /** The library's last 200 log messages, one per line, for your support team. They contain no secrets. */
  public static String log() throws UsherException {
    return Bridge.call("log").toString();
  }

  /**
   * Loads the native library from this file, such as a signed copy beside your jar. Call it before anything else. The
   * system property {@code usher.library} is then ignored; with null, the jar's own library is used.
   */
  public static void useLibrary(Path file) throws UsherException {
    Bridge.load(file == null ? null : file.toString());
  }

  /**
   * Calls the listener on a daemon thread for each change of the state. The first listener also gets the changes since
   * the start. An exception of a listener is logged to the {@link System.Logger} {@code usher.client}.
   */
  public void addListener(Consumer<StateChange> listener) {
    listeners.add(Objects.requireNonNull(listener, "listener"));
  }

  /** Removes a listener. It may still get a change that is being delivered. */
  public void removeListener(Consumer<StateChange> listener) {
    listeners.remove(listener);
  }

  /**
   * Throws {@link UsherException.SeatLost} unless the licensed work may continue. If the seat ran out while the
   * computer slept, this asks the server once, for up to five seconds.
   */
  public void check() throws UsherException {
    Bridge.call("check", "handle", handle);
  }

  /**
   * Marks work until the result is closed. Between such blocks, the seat is released after the plan's idle time. If
   * it is paused, this takes a seat again. Otherwise it makes no call.
   *
   * @throws UsherException if there is no seat, so that the work must not begin
   */
  public Working working() throws UsherException, InterruptedException {
    Json opened = Bridge.call("work_at_once", "handle", handle);
    return new Working(opened.value() != null ? opened : Bridge.callInterruptibly("work", "handle", handle));
  }

  /**
   * Borrows the seat for 1 to 365 days, so that the application runs without a network. The license's rules must allow
   * that. After an error, the seat is as it was.
   */
  public Loan borrow(int days) throws UsherException {
    return new Loan(Bridge.call("borrow", "handle", handle, "days", days));
  }

  /**
   * Asks the server for the license's current terms, for example after a purchase. Listeners are notified of changed
   * terms, with an unchanged state.
   */
  public void refresh() throws UsherException, InterruptedException {
    Bridge.callInterruptibly("refresh", "handle", handle);
  }

  /**
   * Deactivates this machine, and releases the seat.
   *
   * @return false if this machine has neither a paid permit nor a kept key
   */
  public boolean deactivate() throws UsherException, InterruptedException {
    return Bridge.callInterruptibly("deactivate_seat", "handle", handle).isTrue();
  }

  /** Problems that did not end the seat, such as an activation that cannot be saved. */
  public List<String> warnings() {
    return read("warnings").items(Json::toString);
  }

  /** The state now. */
  public State state() {
    return State.of(read("state"));
  }

  /** The last error, unless the seat is active. */
  public Optional<UsherException> reason() {
    return read("reason").map(UsherException::of);
  }

  /** The license's features (true), limits (a Long) and texts; none while no seat is held. */
  public Map<String, Object> entitlements() {
    return read("entitlements").members();
  }

  /** Whether a seat is held, and this entitlement is present and not 0, false, no or off. */
  public boolean allows(String name) {
    return Bridge.callUnchecked("allows", "handle", handle, "name", name).isTrue();
  }

  /** Whether a seat is held and this entitlement is present, even as 0. For a feature, use {@link #allows}. */
  public boolean has(String name) {
    return entitlements().containsKey(name);
  }

  /** A limit, if the license has it and a seat is held. */
  public OptionalLong integer(String name) {
    return read("entitlements").get(name).integer();
  }

  /** A text, such as an edition, if the license has it and a seat is held. */
  public Optional<String> text(String name) {
    return read("entitlements").get(name).text();
  }

  /** The units that the seat holds, with counted features at their cost; none while no seat is held. */
  public Map<String, Long> units() {
    Map<String, Object> held = read("units").members();
    return held.keySet().stream().collect(Collectors.toUnmodifiableMap(unit -> unit, unit -> (Long) held.get(unit)));
  }

  /** The names of the license's meters, without a call. */
  public List<String> meters() {
    return read("meters").items(Json::toString);
  }

  /**
   * Counts an amount of a meter. It needs no server while this process holds enough of the meter, and otherwise waits
   * for one attempt at each server. It cannot be interrupted, so you always know whether it has counted.
   *
   * @throws UsherException if nothing was counted, for example because too little is left
   */
  public void spend(String meter, long amount) throws UsherException {
    Bridge.call("spend", "handle", handle, "meter", meter, "amount", amount);
  }

  /** Sets an amount of a meter aside, for work whose cost is known only afterwards. */
  public Reservation reserve(String meter, long amount) throws UsherException, InterruptedException {
    return new Reservation(Bridge.callInterruptibly("reserve", "handle", handle, "meter", meter, "amount", amount));
  }

  /** Asks the server for a meter's balance. Without a server, returns the last stored one. */
  public Balance meter(String name) throws UsherException, InterruptedException {
    return new Balance(Bridge.callInterruptibly("meter", "handle", handle, "name", name));
  }

  /** The seat's license. */
  public Optional<LicenseInfo> license() {
    return read("license").map(LicenseInfo::new);
  }

  /** This machine's fingerprint. */
  public String hardwareId() {
    return hardwareId;
  }

  /** The session's name, which the operator sees too. An activated machine has none. */
  public Optional<String> session() {
    return read("session").text();
  }

  /** The id of this machine's activation, if the seat is an activation. */
  public Optional<String> activation() {
    return read("activation").text();
  }

  /** Whether the seat is this machine's trial. */
  public boolean isTrial() {
    return read("trial").isTrue();
  }

  /** The days until the trial or the license ends, rounded up. */
  public OptionalLong daysLeft() {
    return read("days_left").integer();
  }

  /** Whether the license has ended and runs in its late period. */
  public boolean isOverdue() {
    return read("overdue").isTrue();
  }

  /** Whether this machine's clock was set back since the server last answered. */
  public boolean isClockSetBack() {
    return read("clock_set_back").isTrue();
  }

  /** The page where the user can buy or renew the license. */
  public Optional<URI> renewalUrl() {
    return read("renewal_url").address();
  }

  /** The end of the license's updates. Later builds do not start. */
  public Optional<Instant> updatesUntil() {
    return read("updates_until").time();
  }

  /** For an updater: whether the license covers a build of this day. */
  public boolean covers(LocalDate released) {
    return Bridge.callUnchecked("covers", "handle", handle, "released", released.toString()).isTrue();
  }

  /** When the current token or permit ends. Every heartbeat or check extends it. */
  public Optional<Instant> expiresAt() {
    return read("expires_at").time();
  }

  /** Until when the seat may be used without a connection. An endless permit has no such time. */
  public Optional<Instant> offlineUntil() {
    return read("offline_until").time();
  }

  /** When the server last answered. */
  public Optional<Instant> lastContact() {
    return read("last_contact").time();
  }

  /** The signed token or permit, for a program that verifies it a second time. */
  public Optional<String> token() {
    return read("token").text();
  }

  /** The token's certificates, from the root down. */
  public List<String> chain() {
    return read("chain").items(Json::toString);
  }

  /** Replaces {@link SeatBuilder#jwtToken} when your identity provider has renewed it. */
  public void setJwtToken(String token) {
    Bridge.callUnchecked("set_user_token", "handle", handle, "token", token);
  }

  /**
   * Releases the seat. An activated machine keeps its seat.
   *
   * @return whether the server confirmed the release in time; otherwise the seat expires a few minutes later
   */
  public boolean release(Duration timeout) {
    Json confirmed = Bridge.callUnchecked("free", "handle", handle, "within", Bridge.seconds(timeout));
    listeners.released();
    return confirmed.isTrue();
  }

  /** Releases the seat, and waits up to five seconds for the server. It may be called twice. */
  @Override
  public void close() {
    release(Duration.ofSeconds(5));
  }

  private Json read(String member) {
    return Bridge.callUnchecked("read", "handle", handle, "member", member);
  }
}
