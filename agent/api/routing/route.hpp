// A row of the API's route table, and the words in which rows are written:
//
//   {on_get, "/v1/job/{id+}", whole_job, "read-job", object_of<schema::Job>()}
//
// The router (router.hpp) and the OpenAPI description (openapi.hpp) know routes only by their rows.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "agent/api/http/body_rules.hpp"
#include "agent/api/http/exchange.hpp"

namespace drover::agent {

// ---- methods, which combine with `|`

using MethodSet = unsigned;
constexpr MethodSet on_get = 1;  // includes HEAD
constexpr MethodSet on_put = 2;
constexpr MethodSet on_post = 4;
constexpr MethodSet on_delete = 8;
constexpr MethodSet on_other = 16;  // such as OPTIONS and PATCH
constexpr MethodSet on_write = on_put | on_post;
constexpr MethodSet on_any = on_get | on_write | on_delete | on_other;

// ---- handlers

// A fixed error. A 404 without a text says "resource not found".
struct Rejection {
    unsigned status{};
    const char* text = "";
};

// Offers the request to the less specific patterns, where the router would otherwise answer 405.
struct NextPattern {};

// A function gets the pattern's parameters in order. A parameter that the pattern lacks is empty,
// which a matched one never is, so one function can serve a path with and without an ID.
using PlainHandler = void (*)(const ExchangePtr&);
using UnaryHandler = void (*)(const ExchangePtr&, const std::string&);
using BinaryHandler = void (*)(const ExchangePtr&, const std::string&, const std::string&);
using RouteHandler =
    std::variant<PlainHandler, UnaryHandler, BinaryHandler, Rejection, NextPattern>;

// ---- rights
//
// A right is one of these, or "management", or is spelled as in a policy: a capability such as
// "read-job", or a block and what it grants, such as "node:write".

constexpr std::string_view anyone = "none";
constexpr std::string_view any_token = "any-token";    // the response shows only what it may see
constexpr std::string_view by_content = "by-content";  // the parameters or the body decide

// ---- the content of requests and responses

struct Content {
    enum class Format : std::uint8_t { none, json, bytes };

    Format format = Format::none;
    const google::protobuf::Descriptor* message = nullptr;  // null: the JSON is built by hand
    // The members that the handler adds to the message's JSON or converts, separated by spaces.
    std::string_view by_hand{};
    bool is_array = false;
    std::string_view member{};  // if set, the content is this member of an object built by hand
};

constexpr Content no_content{};
constexpr Content free_form{Content::Format::json};
constexpr Content raw_bytes{Content::Format::bytes};  // also text and streams

template <class Message>
[[nodiscard]] Content object_of(std::string_view by_hand = {}) {
    return {Content::Format::json, Message::descriptor(), by_hand};
}

template <class Message>
[[nodiscard]] Content array_of(std::string_view by_hand = {}) {
    return {Content::Format::json, Message::descriptor(), by_hand, true};
}

[[nodiscard]] constexpr Content in_member(std::string_view member, Content content) {
    content.member = member;
    return content;
}

// ---- request bodies

struct RouteBody {
    // Who may make the agent read the body. The larger the limit, the more it takes.
    enum class Sender : std::uint8_t { unknown, with_token, with_right, with_job_right };

    std::size_t bytes_max = 0;  // 0: the row has the rule of the nearest row above its path
    Sender sender = Sender::unknown;
    Content content{};
    bool is_global = false;  // see BodyRule
};

[[nodiscard]] constexpr RouteBody open_body(Content content = free_form) {
    return {open_body_bytes_max, RouteBody::Sender::unknown, content};
}

[[nodiscard]] constexpr RouteBody small_body(Content content = free_form) {
    return {std::size_t{1} << 20, RouteBody::Sender::with_token, content};
}

[[nodiscard]] constexpr RouteBody large_body(Content content = free_form) {
    return {std::size_t{32} << 20, RouteBody::Sender::with_right, content};
}

// For the writes below /v1/job, where the last segment of a path may also be the end of a job's ID.
[[nodiscard]] constexpr RouteBody job_write_body(Content content = free_form) {
    return {large_body().bytes_max, RouteBody::Sender::with_job_right, content};
}

// For an object that the authoritative region owns, and that the other regions replicate.
[[nodiscard]] constexpr RouteBody replicated(RouteBody body) {
    body.is_global = true;
    return body;
}

// ---- the row

struct Route {
    MethodSet methods{};
    std::string_view pattern;  // see path_pattern.hpp
    RouteHandler handler;
    // The router enforces the right only before it reads a large body. The servers judge the
    // request itself, and tests/compatibility/answers_test compares their denials with this column.
    std::string_view right{};
    Content response = free_form;
    RouteBody body{};

    // False for rejections, and for rows without a right, which only redirect or report an error.
    [[nodiscard]] bool is_endpoint() const {
        return !right.empty() && !std::holds_alternative<Rejection>(handler);
    }
};

using Routes = std::vector<Route>;

}  // namespace drover::agent
