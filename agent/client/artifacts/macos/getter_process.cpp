// The agent starts no node on macOS, so it never starts a getter.
#include "agent/client/artifacts/getter_process.hpp"

namespace drover::agent {

struct GetterProcess::Process {};

GetterProcess::GetterProcess(io::Strand& strand, const fetch::FetchRequest& /*request*/,
                             const std::string& /*folder*/,
                             const std::vector<std::string>& /*variables*/,
                             const drivers::UniqueFd& /*file*/,
                             std::function<void(fetch::Outcome)> on_done)
    : strand_{strand},
      on_done_{std::move(on_done)},
      timer_{strand.after({}, [this] { finish({"macOS downloads no artifacts", false}); })} {}

GetterProcess::~GetterProcess() { strand_.cancel(timer_); }

}  // namespace drover::agent
