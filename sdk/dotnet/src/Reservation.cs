using System;
using System.Threading.Tasks;

namespace Usher;

/// <summary>
/// An amount of a meter that is set aside. Call <see cref="Used"/> with the real cost; otherwise disposing gives the
/// amount back. It counts as used after a refused cost, or if it is still open when its seat is released.
/// </summary>
public sealed class Reservation :
#if NET
    IAsyncDisposable,
#endif
    IDisposable
{
    private readonly (string, object?) handle;

    internal Reservation(Json reserved) => handle = ("handle", reserved["handle"].Value);

    /// <summary>Counts the real cost, and ends the reservation. It never fails for lack of credit or of a network.</summary>
    /// <exception cref="ConfigurationException">The cost is out of range, or the reservation has ended.</exception>
    public void Used(long cost) => Bridge.Call("used", handle, ("cost", cost));

    /// <inheritdoc cref="Used"/>
    public Task UsedAsync(long cost) => Bridge.CallToEndAsync("used", handle, ("cost", cost));

    /// <summary>States the running total of a stream, and keeps the reservation open.</summary>
    /// <exception cref="ConfigurationException">The total is below an earlier one, or the reservation has ended.</exception>
    public void SoFar(long total) => Bridge.Call("so_far", handle, ("total", total));

    /// <summary>Counts the last running total and gives the rest back, unless the reservation has ended.</summary>
    public void Dispose() => Bridge.Call("free", handle);

#if NET
    /// <inheritdoc cref="Dispose"/>
    public ValueTask DisposeAsync() => new(Bridge.CallToEndAsync("free", handle));
#endif
}
