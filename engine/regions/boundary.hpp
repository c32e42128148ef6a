// The configuration, inputs and effects of the region gateway.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "engine/base/report.hpp"
#include "engine/membership/federation.hpp"

namespace drover::schema {
class Request;
class Response;
}  // namespace drover::schema

namespace drover::regions {

using RequestPtr = std::shared_ptr<const schema::Request>;
using ResponsePtr = std::shared_ptr<const schema::Response>;
using Ticket = std::uint64_t;  // names an incoming request
using CallId = std::uint64_t;  // names an outgoing request

struct Config {
    std::string region;
    std::string authoritative_region;  // empty: this region
    std::string replication_token;
    bool acl_enabled{};
};

enum class Origin : std::uint8_t {
    user,
    server,  // this server's own work, such as a login
    region,  // a server of another region
};

// ---- inputs

struct RequestReceived {
    Ticket ticket{};
    RequestPtr request;
    Origin origin{};
};
struct RequestAbandoned {
    Ticket ticket{};
};
struct CallEnded {
    CallId call{};
    ResponsePtr response;  // null if none came
    bool never_sent{};     // no server saw the request
    std::string reason{};
};
struct MembersChanged {
    std::vector<membership::RemoteServer> servers;
};

using Input = std::variant<RequestReceived, RequestAbandoned, CallEnded, MembersChanged>;

// ---- effects

// Pass the request to this server. CallEnded follows this effect and the next one.
struct AskLocal {
    CallId call{};
    RequestPtr request;
    bool as_server{};
};
// Pass the request to the gateway of that server, at most once.
struct AskRemote {
    CallId call{};
    RequestPtr request;
    membership::Card server;
    Duration timeout{};
};
struct CancelCall {
    CallId call{};
};
struct Respond {
    Ticket ticket{};
    ResponsePtr response;
};
// Pass the status to Federation::set_status().
struct StatusChanged {
    membership::StatusPtr status;
};

using Effect = std::variant<AskLocal, AskRemote, CancelCall, Respond, StatusChanged, Report>;

}  // namespace drover::regions
