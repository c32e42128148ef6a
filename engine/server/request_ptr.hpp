// Shared, immutable requests and responses. Code that only passes them on needs no state tables.
#pragma once

#include <memory>

namespace drover::schema {
class Request;
class Response;
}  // namespace drover::schema

namespace drover::server {

using RequestPtr = std::shared_ptr<const schema::Request>;
using ResponsePtr = std::shared_ptr<const schema::Response>;

}  // namespace drover::server
