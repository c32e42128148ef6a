// Only Linux runs plugins, so no call is ever made here. Types that hold calls still need this.
#include "io/grpc/grpc_call.hpp"

namespace drover::io {

GrpcCall::~GrpcCall() = default;

}  // namespace drover::io
