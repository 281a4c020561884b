using System;

namespace Usher.Testing;

/// <summary>
/// A license server inside your test, with real HTTP and signatures; set it as <see cref="SeatOptions.FakeServer"/>. It
/// has one license with one seat, a heartbeat every five minutes and a day of offline grace. The clock of the server
/// and of its seats moves only by <see cref="Advance"/>.
/// </summary>
public sealed class FakeUsher : IDisposable
{
    private readonly Json started = Bridge.Call("start_fake");

    /// <summary>The key of the license, which is the default for <see cref="SeatOptions.LicenseKey"/>.</summary>
    public string LicenseKey => started["license_key"].ToString();

    /// <summary>The key of a trial of 14 days. Use it with an empty license key.</summary>
    public string TrialKey => started["trial_key"].ToString();

    /// <summary>How many seats are held or activated.</summary>
    public int SeatsInUse => (int)Control("seats_in_use", null);

    /// <summary>How many requests wait in the queue.</summary>
    public int Waiting => (int)Control("waiting", null);

    internal object? Handle => started["handle"].Value;

    /// <summary>Sets the number of seats.</summary>
    public void SetSeats(int seats) => Control("seats", seats);

    /// <summary>Sets the amount of a unit, which adds up over sessions.</summary>
    public void SetUnit(string name, long amount) => Control("unit", new object[] { name, amount });

    /// <summary>Adds a meter, or changes it and keeps what is used. It is never reset, and has no overage.</summary>
    /// <param name="name">The meter's name.</param>
    /// <param name="allowance">The limit, or null for none.</param>
    /// <param name="offline">How much a process may hold for use without the server.</param>
    public void SetMeter(string name, long? allowance, long offline = 0) =>
        Control("meter", new object?[] { name, allowance, offline });

    /// <summary>How much of a meter was reported. <see cref="Seat.GetMeter"/> and a release report at once.</summary>
    public long GetMeterUsed(string name) => Control("meter_used", name);

    /// <summary>Adds a feature. It takes effect with the server's next answer.</summary>
    public void SetEntitlement(string name) => Control("feature", name);

    /// <summary>Adds a numeric limit. It takes effect with the server's next answer.</summary>
    public void SetEntitlement(string name, long value) => Control("integer", new object[] { name, value });

    /// <summary>Adds a text entitlement. It takes effect with the server's next answer.</summary>
    public void SetEntitlement(string name, string value) => Control("text", new[] { name, value });

    /// <summary>
    /// Switches the license to activations, which are checked once a day. By default they work offline forever.
    /// </summary>
    public void UseActivations(TimeSpan? offlineFor = null) => Control("activations", offlineFor?.TotalSeconds);

    /// <summary>Ends an activation, as a person does in the portal. The machine learns of it at its next check.</summary>
    public void EndActivation(string id) => Control("end_activation", id);

    /// <summary>Sets the end of the license's updates.</summary>
    public void SetUpdatesUntil(DateTimeOffset end) => Control("updates_until", end.ToUnixTimeSeconds());

    /// <summary>Sets the plan's idle time. It takes effect with the server's next answer.</summary>
    public void SetIdle(TimeSpan time) => Control("idle", time.TotalSeconds);

    /// <summary>
    /// Sets whether the server is reachable. An unreachable server closes every connection without an answer.
    /// </summary>
    public void SetReachable(bool isReachable) => Control("reachable", isReachable);

    /// <summary>Refuses acquires, heartbeats and checks with a code such as <c>LICENSE_EXPIRED</c>.</summary>
    public void Refuse(string code) => Control("refuse", code);

    /// <summary>Ends <see cref="Refuse"/>.</summary>
    public void Allow() => Control("refuse", null);

    /// <summary>
    /// Advances the clock. Seats make the calls that became due shortly afterwards, so wait for their events.
    /// </summary>
    public void Advance(TimeSpan time) => Control("advance", time.TotalSeconds);

    /// <summary>Stops the server, and deletes its state directory.</summary>
    public void Dispose() => Bridge.Call("free", ("handle", Handle));

    private long Control(string control, object? value) =>
        Bridge.Call("fake", ("handle", Handle), ("control", control), ("value", value)).Integer.GetValueOrDefault();
}
