using System;

namespace Usher;

/// <summary>The balance of a meter.</summary>
public sealed class Balance
{
    private readonly Json balance;

    internal Balance(Json balance) => this.balance = balance;

    /// <summary>The meter's name.</summary>
    public string Name => balance["name"].ToString();

    /// <summary>Whether the meter has no limit. <see cref="Allowance"/> and <see cref="Left"/> are then null.</summary>
    public bool IsUnlimited => balance["unlimited"].IsTrue;

    /// <summary>The amount for each period.</summary>
    public long? Allowance => balance["allowance"].Integer;

    /// <summary>What all computers have used in this period.</summary>
    public long Used => balance["used"].Integer.GetValueOrDefault();

    /// <summary>What this process can still spend of the allowance and the top-ups, without overage.</summary>
    public long? Left => balance["left"].Integer;

    /// <summary>What other processes and open reservations have set aside. It is not a part of what is left.</summary>
    public long Held => balance["held"].Integer.GetValueOrDefault();

    /// <summary>The part of <see cref="Used"/> that is overage.</summary>
    public long Overage => balance["overage"].Integer.GetValueOrDefault();

    /// <summary>How much more overage is allowed, or null if that has no limit.</summary>
    public long? OverageLeft => balance["overage_left"].Integer;

    /// <summary>The end of the period, if it has one.</summary>
    public DateTimeOffset? ResetsAt => balance["resets_at"].Time;

    /// <summary>Whether a server has just answered. Otherwise this is the last stored balance.</summary>
    public bool IsConfirmed => balance["confirmed"].IsTrue;
}
