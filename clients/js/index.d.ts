// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

/** A value, or a function that is asked for it anew for each socket. */
export type Source<T> = T | (() => T | Promise<T>);

export type Token = Source<string | null | undefined>;

export type State = "idle" | "connecting" | "connected" | "reconnecting" | "closed" | "disposed";

/** Of a call; else of its action; else of the client. Times are from 1 to 2^31 - 1 ms. */
export interface RequestPolicy {
    /** Until the request is sent. 30,000. */
    waitMs?: number;
    /** From then until it is answered. 300,000. */
    answerMs?: number;
    /** How often it is sent again if its connection ends. It may then run more than once. 0. */
    retriesOnClose?: number;
    /** The same if `answerMs` is over. 0. */
    retriesOnTimeout?: number;
}

export interface RequestOptions extends RequestPolicy {
    /** Ends the waiting, and cancels the request at the hub. The request may have run. */
    signal?: AbortSignal;
    /** A W3C trace context. If the hub's node has tracing on, the request continues that trace. */
    traceparent?: string;
    /** Goes with `traceparent`. */
    tracestate?: string;
}

/** MessagePack, by a library of the program's choice. Maps are plain objects. */
export interface Codec {
    encode(value: unknown): Uint8Array;
    decode(bytes: Uint8Array): unknown;
}

export interface Options extends RequestPolicy {
    /** ws:, wss:, http: or https:; in a browser also relative to the page. */
    url: Source<string | URL>;
    /** Parameters of the upgrade, such as `token`. */
    query?: Source<Record<string, string | number | boolean | null | undefined>>;
    /** Authenticates each socket before any request is sent, and renews a login that expires. */
    token?: Token;
    /** In the place of the global class, which Node has from version 22 on. */
    WebSocket?: new (url: string, protocols: string[]) => unknown;
    /** With it `troupe.msgpack` is spoken, and not JSON. */
    codec?: Codec;
    /** No attempt is made while it says no. */
    canConnect?: () => boolean | Promise<boolean>;
    /** How often that is asked. 100. */
    pollMs?: number;
    /** Awaited before each attempt. */
    beforeConnect?: () => unknown;
    /** For an attempt, from `canConnect` to the upgrade. 30,000. */
    connectMs?: number;
    /** For `auth:` with the making of its token, and `logout`; then the connection ends. 30,000. */
    commandMs?: number;
    /** Between pings; 0: none. 30,000. */
    pingMs?: number;
    /**
     * If nothing comes for so long after a ping, the connection ends. 30,000. If a request is open at
     * the ping, the time is four times as long, because the pong may wait behind a large answer.
     */
    pongMs?: number;
    /** false: the client is closed when its connection is lost, or can't be made. */
    reconnect?: boolean;
    /** The wait before an attempt is drawn from 0 to this, doubled with each failure. 1,000. */
    backoffMs?: number;
    /** Where the doubling ends. 30,000. */
    backoffMaxMs?: number;
    /** Requests that wait to be sent or answered; more are refused. 256. */
    pendingMax?: number;
    /** Bytes of a request; more are refused. 1 MiB, as the hub has it. */
    messageSizeMax?: number;
    /** By the names of actions. */
    actions?: Record<string, RequestPolicy>;
}

export type ErrorKind =
    | "response" // The hub has answered with an error: see `code` and `data`.
    | "timeout" // See `phase`.
    | "connection" // It has ended, or could not be made.
    | "protocol" // The other side is no hub.
    | "auth" // The token was refused, or the session that a request waited for is not to be.
    | "limit" // `pendingMax` or `messageSizeMax`.
    | "encoding" // The data has no JSON or MessagePack: see `cause`.
    | "callback" // A function of the program has failed: see `cause`.
    | "aborted" // By its signal; a join by `leave`.
    | "closed"; // By `close` or `dispose`.

export class HubError extends Error {
    constructor(kind: ErrorKind, message: string, details?: Partial<HubError>);
    readonly kind: ErrorKind;
    readonly action?: string;
    /** false: the request has never left, and has certainly not run. */
    readonly sent: boolean;
    /** Such as "troupe:error:busy". */
    readonly code?: string;
    readonly data?: unknown;
    /** Names the option whose time is over. */
    readonly phase?: "wait" | "answer" | "connect" | "command" | "pong";
    readonly closeCode?: number;
    readonly closeReason?: string;
    readonly cause?: unknown;
}

/** In the history of a group. */
export interface Position {
    epoch: string;
    seq: number;
}

/** Both count only while the client has no position in the group. */
export interface JoinOptions {
    /** Up to so many of the newest broadcasts are replayed. */
    last?: number;
    /** All behind it are replayed. */
    from?: Position;
}

/** Only those to a group with a history have `group`, a position and `replay`. */
export interface Broadcast<Data = unknown> extends Partial<Position> {
    action: string;
    data: Data;
    group?: string;
    replay?: boolean;
}

export interface Member {
    connection: string;
    /** "": anonymous. */
    user: string;
}

export interface Members {
    count: number;
    /** Fewer than `count` if more do not fit a message. */
    members: Member[];
}

export interface Events {
    state: State;
    /** A connection has ended, or an attempt has failed; not by `close` or `dispose`. */
    lost: HubError;
    /** The token was refused on a new socket, or at a renewal. The client stays connected. */
    sessionRestoreFailed: HubError;
    /** The login ends in `ms`. The client is renewing it, if it has a token. */
    expiring: { ms: number };
    /** Each that is not the hub's own. */
    broadcast: Broadcast;
    /** The answer to `presence()`, in order with the changes. */
    members: Members & { group: string };
    presence: Member & { group: string; event: "join" | "leave" };
    /** Broadcasts will never come. No group: the node may have missed any of its backplane. */
    gap: { group: string | null; missed: number | null };
    /** The client has joined the group again by itself, and has had its replay. */
    resumed: { group: string };
    /** That was refused, and the group is forgotten. */
    resumeFailed: { group: string; position: Position | undefined; error: HubError };
    /** What has no caller to be told: a listener has failed, or a resume that is tried again. */
    error: HubError;
}

/** Actions are described as functions: `"chat:say"(data: Say): Said`. */
export type AnyActions = Record<string, (data?: unknown) => unknown>;
export type AnyBroadcasts = Record<string, unknown>;

export type ArgumentsOf<Action> = Action extends (...data: infer Data) => unknown
    ? [] extends Data
        ? [data?: Data[0], options?: RequestOptions]
        : [data: Data[0], options?: RequestOptions]
    : never;
export type AnswerOf<Action> = Action extends (data: never) => infer Answer ? Answer : never;

/** Promises are rejected with a HubError; wrong arguments are a TypeError or RangeError. */
export class HubClient<Actions = AnyActions, Broadcasts = AnyBroadcasts> {
    /** Connects when it is first used for something that needs the hub. */
    constructor(options: Options);
    readonly state: State;
    /** Requests that wait to be sent or answered. */
    readonly pending: number;

    /** Resolves when requests can be sent. After `waitMs` it is rejected, and attempts go on. */
    connect(): Promise<void>;
    request<Action extends keyof Actions & string>(
        action: Action,
        ...rest: ArgumentsOf<Actions[Action]>
    ): Promise<AnswerOf<Actions[Action]>>;

    /** In order with requests. Once admitted it serves later sockets. Default: the option. */
    authenticate(token?: Token): Promise<void>;
    /** In order with requests, and for later sockets. Never makes a connection. */
    logout(): Promise<void>;

    /** Resolves behind the replay; from then on the group is resumed whenever that is needed. */
    join(group: string, options?: JoinOptions): Promise<void>;
    /** Forgets the position. Never makes a connection. */
    leave(group: string): Promise<void>;
    presence(group: string): Promise<Members>;
    position(group: string): Position | undefined;

    /** Listens to broadcasts, until the function that it returns is called. */
    subscribe<Action extends keyof Broadcasts & string>(
        action: Action,
        listener: (data: Broadcasts[Action], broadcast: Broadcast<Broadcasts[Action]>) => unknown,
    ): () => void;
    /** The same for events. */
    on<Name extends keyof Events>(
        name: Name,
        listener: (event: Events[Name]) => unknown,
    ): () => void;

    /** Fails what is pending. Token, groups and listeners stay for `connect`. 1000, 3000-4999. */
    close(code?: number, reason?: string): void;
    /** Closes for good, and lets go of all listeners. */
    dispose(): void;
}

/** Gives all callers the same client: made at the first call, and anew once it was disposed. */
export function sharedClient<Actions = AnyActions, Broadcasts = AnyBroadcasts>(
    options: Options | (() => Options),
): () => HubClient<Actions, Broadcasts>;
