using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace Usher;

/// <summary>A seat. It is held until you dispose it or the process ends. Any thread may use it.</summary>
public sealed class Seat :
#if NET
    IAsyncDisposable,
#endif
    IDisposable
{
    private const double ReleaseSeconds = 5;

    private readonly (string, object? Value) handle;
    private readonly Subscriptions subscriptions;

    private Seat(Json acquired)
    {
        handle = ("handle", acquired["handle"].Value);
        subscriptions = new Subscriptions(this, handle.Value);
        HardwareId = acquired["hardware_id"].ToString();
    }

    /// <summary>
    /// A change of <see cref="State"/>. A handler that was added on a UI thread runs there, and any other on a
    /// background thread. The first handler also gets the changes since the start. An exception of a handler is written
    /// to <see cref="System.Diagnostics.Trace"/>.
    /// </summary>
    public event EventHandler<StateChangedEventArgs>? StateChanged
    {
        add => subscriptions.Add(value);
        remove => subscriptions.Remove(value);
    }

    /// <summary>
    /// The library's last 200 log messages, one per line, for your support team. They contain no secrets.
    /// </summary>
    public static string Log => Bridge.Call("log").ToString();

    /// <summary>Problems that did not end the seat, such as an activation that cannot be saved.</summary>
    public IReadOnlyList<string> Warnings => Read("warnings").Items(warning => warning.ToString());

    /// <summary>The state now.</summary>
    public SeatState State => States.Read(Read("state"));

    /// <summary>Whether the licensed work may continue.</summary>
    public bool IsEntitled => State.IsEntitled();

    /// <summary>The last error, unless the seat is active.</summary>
    public UsherException? Reason => UsherException.OrNull(Read("reason"));

    /// <summary>The license's features (true), limits (a long) and texts; none while no seat is held.</summary>
    public IReadOnlyDictionary<string, object> Entitlements =>
        Read("entitlements").Members.ToDictionary(pair => pair.Key, pair => pair.Value!);

    /// <summary>The units that the seat holds, with counted features at their cost; none while no seat is held.</summary>
    public IReadOnlyDictionary<string, long> Units =>
        Read("units").Members.ToDictionary(pair => pair.Key, pair => (long)pair.Value!);

    /// <summary>The names of the license's meters, without a call.</summary>
    public IReadOnlyList<string> Meters => Read("meters").Items(name => name.ToString());

    /// <summary>The seat's license.</summary>
    public LicenseInfo? License => Read("license") is { Value: not null } license ? new LicenseInfo(license) : null;

    /// <summary>This machine's fingerprint.</summary>
    public string HardwareId { get; }

    /// <summary>The session's name, which the operator sees too. An activated machine has none.</summary>
    public string? Session => Read("session").Text;

    /// <summary>The id of this machine's activation, if the seat is an activation.</summary>
    public string? Activation => Read("activation").Text;

    /// <summary>Whether the seat is this machine's trial.</summary>
    public bool IsTrial => Read("trial").IsTrue;

    /// <summary>The days until the trial or the license ends, rounded up.</summary>
    public int? DaysLeft => (int?)Read("days_left").Integer;

    /// <summary>Whether the license has ended and runs in its late period.</summary>
    public bool IsOverdue => Read("overdue").IsTrue;

    /// <summary>Whether this machine's clock was set back since the server last answered.</summary>
    public bool IsClockSetBack => Read("clock_set_back").IsTrue;

    /// <summary>The page where the user can buy or renew the license.</summary>
    public Uri? RenewalUrl => Read("renewal_url").Address;

    /// <summary>The end of the license's updates. Later builds do not start.</summary>
    public DateTimeOffset? UpdatesUntil => Read("updates_until").Time;

    /// <summary>When the current token or permit ends. Every heartbeat or check extends it.</summary>
    public DateTimeOffset? ExpiresAt => Read("expires_at").Time;

    /// <summary>Until when the seat may be used without a connection. An endless permit has no such time.</summary>
    public DateTimeOffset? OfflineUntil => Read("offline_until").Time;

    /// <summary>When the server last answered.</summary>
    public DateTimeOffset? LastContact => Read("last_contact").Time;

    /// <summary>The signed token or permit, for a program that verifies it a second time.</summary>
    public string? Token => Read("token").Text;

    /// <summary>The token's certificates, from the root down.</summary>
    public IReadOnlyList<string> Chain => Read("chain").Items(certificate => certificate.ToString());

    /// <summary>
    /// Acquires a seat. An activated machine starts from its permit, and does not wait for the network. Otherwise,
    /// without a network, a borrowed seat is used, or the stored token while its grace lasts.
    /// </summary>
    /// <exception cref="UsherException">There is no seat.</exception>
    public static Task<Seat> AcquireAsync(SeatOptions? options = null, CancellationToken cancellationToken = default) =>
        Bridge.OnOwnThread(Acquiring(options, cancellationToken), cancellationToken);

    /// <inheritdoc cref="AcquireAsync"/>
    public static Seat Acquire(SeatOptions? options = null) => Acquiring(options, CancellationToken.None)();

    /// <summary>
    /// Throws unless the licensed work may continue. If the seat ran out while the computer slept, this asks the server
    /// once, for up to five seconds.
    /// </summary>
    /// <exception cref="SeatLostException">No seat is held.</exception>
    public void Check() => Bridge.Call("check", handle);

    /// <summary>
    /// Marks work until the result is disposed. Between such blocks, the seat is released after the plan's idle time.
    /// If it is paused, this takes a seat again. Otherwise it makes no call.
    /// </summary>
    /// <exception cref="UsherException">There is no seat, so the work must not begin.</exception>
    public IDisposable Working() => new Block(Bridge.Call("work", handle));

    /// <inheritdoc cref="Working"/>
    public Task<IDisposable> WorkingAsync(CancellationToken cancellationToken = default) =>
        Bridge.Call("work_at_once", handle) is { Value: not null } opened
            ? Task.FromResult<IDisposable>(new Block(opened))
            : Bridge.CallAsync<IDisposable>("work", late => new Block(late), cancellationToken, handle);

    /// <summary>
    /// Borrows the seat for 1 to 365 days, so that the application runs without a network. The license's rules must
    /// allow that.
    /// </summary>
    /// <exception cref="UsherException">The seat is not borrowed, and is as it was.</exception>
    public Task<Loan> BorrowAsync(int days) =>
        Bridge.CallAsync("borrow", loan => new Loan(loan), CancellationToken.None, handle, ("days", days));

    /// <summary>
    /// Asks the server for the license's current terms, for example after a purchase. Changed terms also raise
    /// <see cref="StateChanged"/>.
    /// </summary>
    /// <exception cref="UsherException">The server did not answer, or has refused.</exception>
    public Task RefreshAsync(CancellationToken cancellationToken = default) =>
        Bridge.CallAsync("refresh", _ => true, cancellationToken, handle);

    /// <summary>Deactivates this machine, and releases the seat.</summary>
    /// <returns>False if this machine has neither a paid permit nor a kept key.</returns>
    public Task<bool> DeactivateAsync(CancellationToken cancellationToken = default) =>
        Bridge.CallAsync("deactivate_seat", deactivated => deactivated.IsTrue, cancellationToken, handle);

    /// <summary>Whether a seat is held, and this entitlement is present and not 0, false, no or off.</summary>
    public bool Allows(string name) => Bridge.Call("allows", handle, ("name", name)).IsTrue;

    /// <summary>Whether a seat is held and this entitlement is present, even as 0. See <see cref="Allows"/>.</summary>
    public bool Has(string name) => Read("entitlements")[name].Value is not null;

    /// <summary>A limit, if the license has it and a seat is held.</summary>
    public long? GetInteger(string name) => Read("entitlements")[name].Integer;

    /// <summary>A text, such as an edition, if the license has it and a seat is held.</summary>
    public string? GetText(string name) => Read("entitlements")[name].Text;

    /// <summary>
    /// Counts an amount of a meter. It needs no server while this process holds enough of the meter, and otherwise
    /// waits for one attempt at each server. It cannot be cancelled, so you always know whether it has counted.
    /// </summary>
    /// <exception cref="UsherException">Nothing was counted, for example because too little is left.</exception>
    public void Spend(string meter, long amount) => Bridge.Call("spend", handle, ("meter", meter), ("amount", amount));

    /// <inheritdoc cref="Spend"/>
    public Task SpendAsync(string meter, long amount) =>
        Bridge.CallToEndAsync("spend", handle, ("meter", meter), ("amount", amount));

    /// <summary>Sets an amount of a meter aside, for work whose cost is known only afterwards.</summary>
    /// <exception cref="UsherException">Nothing was set aside, for example because too little is left.</exception>
    public Reservation Reserve(string meter, long amount) =>
        new(Bridge.Call("reserve", handle, ("meter", meter), ("amount", amount)));

    /// <inheritdoc cref="Reserve"/>
    public Task<Reservation> ReserveAsync(string meter, long amount, CancellationToken cancellationToken = default) =>
        Bridge.CallAsync(
            "reserve", made => new Reservation(made), cancellationToken, handle, ("meter", meter), ("amount", amount));

    /// <summary>Asks the server for a meter's balance. Without a server, returns the last stored one.</summary>
    public Balance GetMeter(string name) => new(Bridge.Call("meter", handle, ("name", name)));

    /// <inheritdoc cref="GetMeter"/>
    public Task<Balance> GetMeterAsync(string name, CancellationToken cancellationToken = default) =>
        Bridge.CallAsync("meter", balance => new Balance(balance), cancellationToken, handle, ("name", name));

    /// <summary>For an updater: whether the license covers a build of this day, such as <c>2027-01-31</c>.</summary>
    public bool Covers(string released) => Bridge.Call("covers", handle, ("released", released)).IsTrue;

    /// <summary>Replaces <see cref="SeatOptions.JwtToken"/> when your identity provider has renewed it.</summary>
    public void SetJwtToken(string token) => Bridge.Call("set_user_token", handle, ("token", token));

    /// <summary>
    /// Releases the seat within this time, by default five seconds. An activated machine keeps its seat.
    /// </summary>
    /// <returns>Whether the server confirmed the release in time. Otherwise the seat expires a few minutes
    /// later.</returns>
    public Task<bool> ReleaseAsync(TimeSpan? timeout = null)
    {
        var within = ("within", timeout is { } given ? Bridge.Seconds(given) : ReleaseSeconds);
        static bool Released(Json confirmed)
        {
            EventThreads.Released();
            return confirmed.IsTrue;
        }
        return Bridge.CallAsync("free", Released, CancellationToken.None, handle, within);
    }

    /// <summary>Releases the seat, and waits up to five seconds for the server.</summary>
    public void Dispose()
    {
        Bridge.Call("free", handle, ("within", ReleaseSeconds));
        EventThreads.Released();
    }

#if NET
    /// <inheritdoc cref="Dispose"/>
    public ValueTask DisposeAsync() => new(ReleaseAsync());
#endif

    /// <summary>
    /// Returns a function that acquires. It copies the options now, because the application may change them.
    /// </summary>
    private static Func<Seat> Acquiring(SeatOptions? options, CancellationToken cancellation)
    {
        var (member, positions) = (SeatOptions.Member(options), options?.Positions);
        return () => new Seat(Bridge.Wait("acquire", [member], positions, cancellation));
    }

    private Json Read(string member) => Bridge.Call("read", handle, ("member", member));
}
