using System;

namespace Usher;

/// <summary>Work that needs the seat, from <see cref="Seat.Working"/> until it is disposed.</summary>
internal sealed class Block(Json opened) : IDisposable
{
    public void Dispose() => Bridge.Call("free", ("handle", opened["handle"].Value));
}
