// The callback types with which the parts of an agent send requests to a server.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "engine/base/time.hpp"

namespace drover::schema {
class Request;
class Response;
}  // namespace drover::schema

namespace drover::agent {

using RequestPtr = std::shared_ptr<const schema::Request>;
using ResponsePtr = std::shared_ptr<const schema::Response>;

// Identifies a pending request, so that the caller can cancel it.
using RequestHandle = std::uint64_t;
using OnResponse = std::function<void(ResponsePtr)>;

// Receives a response, or null and the reason why there is no response.
using OnReply = std::function<void(ResponsePtr response, std::string reason)>;
// Sends a request to any server and calls `reply` once. The returned function cancels the request,
// after which `reply` may never be called.
using AskServer =
    std::function<std::function<void()>(RequestPtr request, Duration timeout, OnReply reply)>;

}  // namespace drover::agent
