package usher.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toList;
import static java.util.stream.Collectors.toMap;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/** The driver for the conformance cases. sdk/spec/README.md describes the commands. */
final class Driver {
  private final SeatBuilder builder = Seat.builder();
  private final Deque<Working> blocks = new ArrayDeque<>();
  private BlockingQueue<StateChange> changes;
  private BlockingQueue<Integer> positions;
  private CompletableFuture<Seat> acquiring;
  private Future<?> starting;
  private volatile Seat seat;
  private Login login;
  private Reservation reservation;

  public static void main(String[] arguments) throws Exception {
    Driver driver = new Driver();
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      Object answer;
      try {
        boolean isDone = Bridge.call("simulate", "line", line).isTrue() || driver.act((line + "\t").split("\t", -1));
        answer = isDone ? of() : driver.ask((line + "\t").split("\t", -1));
      } catch (UsherException | ExecutionException error) {
        answer = of("error", (UsherException) (error instanceof UsherException ? error : error.getCause()));
      }
      System.out.println(Json.write(answer));
    }
  }

  /** Runs a command that has no result. Returns false for any other command. */
  private boolean act(String[] words) throws Exception {
    switch (words[0]) {
      case "set":
        set(words[1], words[2]);
        return true;
      case "start":
        start();
        return true;
      case "acquire":
        start();
        starting.get();
        return true;
      case "refresh":
        seat.refresh();
        return true;
      case "check":
        seat.check();
        return true;
      case "work":
        blocks.push(seat.working());
        return true;
      case "rest":
        blocks.pop().close();
        return true;
      case "so-far":
        reservation.soFar(amount(words[1]));
        return true;
      case "spend":
        seat.spend(words[1], amount(words[2]));
        return true;
      case "reserve":
        reservation = seat.reserve(words[1], amount(words[2]));
        return true;
      case "used":
        reservation.used(amount(words[1]));
        return true;
      case "unreserve":
        reservation.close();
        return true;
      case "cancel":
        acquiring.cancel(true);
        return true;
      case "release":
        seat.release(time(words[1]));
        return true;
      case "forget-key":
        builder.forgetKey();
        return true;
      default:
        return false;
    }
  }

  private Object ask(String[] words) throws Exception {
    switch (words[0]) {
      case "wait":
        return of("started", hasStarted(time(words[1])));
      case "position":
        Integer position = positions.poll(time(words[1]).toNanos(), TimeUnit.NANOSECONDS);
        return position == null ? of() : of("position", position);
      case "state":
        return written(seat);
      case "event":
        StateChange change = changes.poll(time(words[1]).toNanos(), TimeUnit.NANOSECONDS);
        return change == null ? of()
                              : of("previous", change.previous(), "state", change.state(), "reason", change.reason());
      case "allows":
        return of("allows", seat.allows(words[1]));
      case "covers":
        return of("covers", seat.covers(LocalDate.parse(words[1])));
      case "meter":
        return written(seat.meter(words[1]));
      case "machines":
        return of("machines", builder.machines());
      case "deactivate":
        return of("deactivated", seat != null && seat.state().isEntitled() ? seat.deactivate() : builder.deactivate());
      case "borrow":
        Loan loan = seat.borrow(Integer.parseInt(words[1]));
        return of("session", loan.session(), "unavailable_meters", loan.unavailableMeters());
      case "borrow-request":
        return of("request", builder.borrowing().request());
      case "borrow-import":
        return of("session", builder.borrowing().importFile(Path.of(words[1])).session());
      case "borrow-current":
        return of("session", builder.borrowing().current().map(Loan::session));
      case "borrow-return":
        return of("codes", builder.borrowing().returnAll());
      case "borrow-send":
        return of("returned", builder.borrowing().sendReturnCode(words[1]));
      case "doctor":
        Diagnosis diagnosis = builder.doctor();
        return of("ok", diagnosis.isOk(), "findings", diagnosis.findings());
      case "login":
        login = builder.login();
        return of("url", login.url().toString(), "code", login.code());
      case "login-finish":
        login.accept(words[1]);
        return of("email", login.await(Duration.ofMinutes(1)));
      default:
        throw new IllegalArgumentException(words[0]);
    }
  }

  /** Sets an option with the builder's typed method, unless that type cannot represent the value. */
  private void set(String name, String value) {
    Map<String, Runnable> methods = new HashMap<>();
    methods.put("license_key", () -> builder.licenseKey(value.isEmpty() ? null : value));
    methods.put("product_file", () -> builder.productFile(value));
    methods.put("all_accounts", () -> builder.allAccounts(Boolean.parseBoolean(value)));
    methods.put("url", () -> builder.url(value.split(",")));
    methods.put("root", () -> builder.root(value));
    methods.put("product", () -> builder.product(value));
    methods.put("jwt_token", () -> builder.jwtToken(value));
    methods.put("hardware_id", () -> builder.hardwareId(value));
    methods.put("instance", () -> builder.instance(value));
    methods.put("state_dir", () -> builder.stateDir(Path.of(value)));
    methods.put("ca_file", () -> builder.caFile(Path.of(value)));
    methods.put("timeout", () -> builder.timeout(time(value)));
    methods.put("acquire_timeout", () -> builder.acquireTimeout(time(value)));
    methods.put("trial_key", () -> builder.trialKey(value));
    methods.put("keep_key", () -> builder.keepKey(Boolean.parseBoolean(value)));
    methods.put("replace", () -> builder.replace(value));
    methods.put("use", () -> builder.use(counts(value)));
    methods.put("wait", () -> builder.waitUpTo(time(value)));
    methods.put("project", () -> builder.project(value));
    if (value.matches("\\d{4}-\\d\\d-\\d\\d")) {
      methods.put("released", () -> builder.released(LocalDate.parse(value)));
    }
    methods.getOrDefault(name, () -> builder.set(name, value)).run();
  }

  private static Map<String, Integer> counts(String text) {
    Pattern pair = Pattern.compile("([^,]+)=([^,]+)");
    return pair.matcher(text).results().collect(toMap(one -> one.group(1), one -> Integer.valueOf(one.group(2))));
  }

  private void start() {
    if (seat != null) {
      seat.close();
    }
    BlockingQueue<StateChange> own = new LinkedBlockingQueue<>();
    changes = own;
    positions = new LinkedBlockingQueue<>();
    acquiring = builder.onPosition(positions::add).acquireAsync();
    starting = acquiring.thenAccept(acquired -> {
      seat = acquired;
      acquired.addListener(own::add);
    });
  }

  private boolean hasStarted(Duration within) throws InterruptedException, ExecutionException {
    try {
      starting.get(within.toNanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException notYet) {
      return false;
    }
  }

  /** A word that is no {@code long} becomes an amount that the library refuses. */
  private static long amount(String word) {
    return word.matches("-?\\d{1,18}") ? Long.parseLong(word) : -1;
  }

  private static Duration time(String seconds) {
    return Duration.ofNanos((long) (Double.parseDouble(seconds) * 1e9));
  }

  private static Map<Object, Object> of(Object... members) {
    Map<Object, Object> object = new HashMap<>();
    for (int at = 0; at < members.length; at += 2) {
      object.put(members[at], written(members[at + 1]));
    }
    return object;
  }

  /** Converts the SDK's values to the names and time units of the specification. */
  private static Object written(Object value) {
    if (value instanceof Optional) {
      return written(((Optional<?>) value).orElse(null));
    } else if (value instanceof OptionalLong) {
      return ((OptionalLong) value).isPresent() ? ((OptionalLong) value).getAsLong() : null;
    } else if (value instanceof List) {
      return ((List<?>) value).stream().map(Driver::written).collect(toList());
    } else if (value instanceof Instant) {
      return Bridge.seconds(Duration.between(Instant.EPOCH, (Instant) value));
    } else if (value instanceof Enum || value instanceof LocalDate) {
      return value.toString().toLowerCase(Locale.ROOT);
    } else if (value instanceof Finding) {
      Finding one = (Finding) value;
      return of("check", one.check(), "verdict", one.verdict(), "detail", one.detail(), "remedy", one.remedy());
    } else if (value instanceof Machine) {
      Machine one = (Machine) value;
      return of("id", one.id(), "name", one.name(), "os", one.os(), "activated_at", one.activatedAt(), "last_seen_at",
          one.lastSeenAt(), "probably_this", one.isProbablyThis());
    } else if (value instanceof Balance) {
      Balance one = (Balance) value;
      return of("name", one.name(), "unlimited", one.isUnlimited(), "allowance", one.allowance(), "used", one.used(),
          "left", one.left(), "held", one.held(), "overage", one.overage(), "overage_left", one.overageLeft(),
          "resets_at", one.resetsAt(), "confirmed", one.isConfirmed());
    } else if (value instanceof LicenseInfo) {
      LicenseInfo one = (LicenseInfo) value;
      return of("id", one.id(), "product", one.product(), "plan", one.plan(), "plan_name", one.planName(), "licensee",
          one.licensee(), "seats", one.seats(), "seats_in_use", one.seatsInUse(), "key_hint", one.keyHint(),
          "updates_until", one.updatesUntil());
    } else if (value instanceof UsherException) {
      UsherException one = (UsherException) value;
      return of("code", one.code(), "message", one.getMessage(), "action", one.action(), "user_message",
          one.userMessage(), "date", one.date(), "retryable", one.isRetryable(), "limit", one.limit(), "in_use",
          one.inUse(), "retry_after", one.retryAfter().map(Bridge::seconds), "machines", one.machines(), "unit",
          one.unit(), "wanted", one.wanted(), "rule", one.rule(), "position", one.position(), "explanation_url",
          one.explanationUrl().map(String::valueOf), "renewal_url", one.renewalUrl().map(String::valueOf));
    } else if (value instanceof Seat) {
      Seat one = (Seat) value;
      return of("state", one.state(), "reason", one.reason(), "entitlements", one.entitlements(), "units", one.units(),
          "meters", one.meters(), "warnings", one.warnings(), "session", one.session(), "hardware_id", one.hardwareId(),
          "last_contact", one.lastContact(), "license", one.license(), "activation", one.activation(), "trial",
          one.isTrial(), "days_left", one.daysLeft(), "overdue", one.isOverdue(), "updates_until", one.updatesUntil(),
          "offline_until", one.offlineUntil(), "renewal_url", one.renewalUrl().map(String::valueOf), "clock_set_back",
          one.isClockSetBack());
    }
    return value;
  }
}
