// See prober.hpp.
#include "agent/checks/prober.hpp"

namespace drover::agent {

struct Prober::Parts {};
Prober::Prober(Exec) {}
Prober::~Prober() = default;
void Prober::run(client::CheckTargetPtr, OnResult) {}

}  // namespace drover::agent
