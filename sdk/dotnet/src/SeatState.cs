using System;

namespace Usher;

/// <summary>The work may continue unless the seat is idle or lost.</summary>
public enum SeatState
{
    /// <summary>The seat was released.</summary>
    Idle,

    /// <summary>The server answers, or the seat is borrowed or activated.</summary>
    Active,

    /// <summary>No server answered the last call. The token is still valid.</summary>
    Degraded,

    /// <summary>The offline grace is running.</summary>
    Grace,

    /// <summary>The seat is lost.</summary>
    Lost,

    /// <summary>The seat was released while idle. Only for programs that call <see cref="Seat.Working"/>.</summary>
    Paused,
}

/// <summary>A change of a seat's state.</summary>
public sealed class StateChangedEventArgs : EventArgs
{
    internal StateChangedEventArgs(Json change)
    {
        Previous = States.Read(change["previous"]);
        State = States.Read(change["state"]);
        Reason = UsherException.OrNull(change["reason"]);
    }

    /// <summary>The state before.</summary>
    public SeatState Previous { get; }

    /// <summary>The new state.</summary>
    public SeatState State { get; }

    /// <summary>Whether the licensed work may continue.</summary>
    public bool IsEntitled => State.IsEntitled();

    /// <summary>The error that caused the change, if one did.</summary>
    public UsherException? Reason { get; }
}

internal static class States
{
    public static SeatState Read(Json name) =>
        Enum.TryParse(name.Text, ignoreCase: true, out SeatState state) ? state : SeatState.Idle;

    public static bool IsEntitled(this SeatState state) => state is not (SeatState.Idle or SeatState.Lost);
}
