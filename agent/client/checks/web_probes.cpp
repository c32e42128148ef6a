#include "agent/client/checks/web_probes.hpp"

#include <optional>

#include "agent/client/checks/web_request.hpp"

namespace drover::agent {

class WebProbes::Transfer : public Probe {
public:
    Transfer(WebProbes& all, ProbeRequest probe) : all_{all}, probe_{std::move(probe)} {
        auto request = web_request_for(probe_, exchange_);
        if (!request) {
            probe_.done({client::ProbeResult::Outcome::critical, 0, request.error().message});
            return;
        }
        curl_.emplace(std::move(*request));
        all_.transfers_.add(curl_->handle(), [this](CURLcode code) { end(code); });
        timer_ = all_.loop_.after(probe_.timeout(), [this] { end(CURLE_OPERATION_TIMEDOUT); });
    }
    ~Transfer() override {
        all_.loop_.cancel(timer_);
        if (curl_) all_.transfers_.remove(curl_->handle());
    }

private:
    void end(CURLcode code) {
        probe_.done(result_of_web_request(*curl_, exchange_, *probe_.target, code));
    }

    WebProbes& all_;
    const ProbeRequest probe_;
    WebExchange exchange_;
    std::optional<io::CurlTransfer> curl_;  // empty if the check cannot be sent
    io::Strand::Timer timer_{};
};

WebProbes::WebProbes(io::Strand& loop) : loop_{loop}, transfers_{loop} {
    transfers_.disable_multiplexing();
}

std::unique_ptr<Probe> WebProbes::start(ProbeRequest probe) {
    return std::make_unique<Transfer>(*this, std::move(probe));
}

}  // namespace drover::agent
