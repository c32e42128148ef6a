// Windows nodes run no plugins, so no call is ever made there. Types that hold calls still need
// this.
#include "io/grpc/grpc_call.hpp"

namespace drover::io {

GrpcCall::~GrpcCall() = default;

}  // namespace drover::io
