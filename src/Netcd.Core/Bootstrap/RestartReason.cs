namespace Netcd.Core.Bootstrap;

/// <summary>Why a member asks to be opened again.</summary>
internal enum RestartReason
{
    Repair,
    Takeover,
    RejoinAfterTakeover,
    DirectoryReturned,
}
