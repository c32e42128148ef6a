// Outside Linux, an agent runs no predictions.
#include "agent/api/http/prediction_process.hpp"

namespace drover::agent {

Result<void> PredictionProcess::start(const std::vector<std::string>& /*options*/,
                                      const std::string& /*snapshot*/,
                                      const std::string& /*health*/) {
    return fail(Errc::unsupported,
                "only an agent on Linux runs predictions; use `drover operator what-if`");
}

std::optional<Result<std::string>> PredictionProcess::take_report() { return std::nullopt; }

std::string PredictionProcess::progress() const { return {}; }

void PredictionProcess::stop() { pid_ = 0; }

}  // namespace drover::agent
