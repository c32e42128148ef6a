// See logins.hpp.
#include "agent/login/logins.hpp"

namespace drover::agent {

std::unique_ptr<Logins> Logins::start(Reception&, const Config&) { return nullptr; }

}  // namespace drover::agent
