namespace Netcd.Rpc.Http2.Frames;

/// <summary>Identifiers in SETTINGS (RFC 9113, section 6.5.2). Others are ignored.</summary>
internal enum Setting : ushort
{
    HeaderTableSize = 1,
    EnablePush = 2,
    MaxConcurrentStreams = 3,
    InitialWindowSize = 4,
    MaxFrameSize = 5,
    MaxHeaderListSize = 6,
    NetcdClient = Wire.ClientMark.Setting,
}
