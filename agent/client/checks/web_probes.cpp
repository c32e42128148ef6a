#include "agent/client/checks/web_probes.hpp"

#include "agent/client/checks/web_request.hpp"
#include "io/curl/curl_handle.hpp"

namespace drover::agent {

class WebProbes::Transfer : public Probe {
public:
    Transfer(WebProbes& all, ProbeRequest probe) : all_{all}, probe_{std::move(probe)} {
        request_.handle = io::new_curl_handle();
        const auto made = prepare_web_request(request_, probe_);
        if (!made) {
            probe_.done({client::ProbeResult::Outcome::critical, 0, made.error().message});
        } else {
            all_.transfers_.add(request_.handle, [this](CURLcode code) { end(code); });
            timer_ = all_.loop_.after(probe_.timeout(), [this] { end(CURLE_OPERATION_TIMEDOUT); });
        }
    }
    ~Transfer() override {
        all_.loop_.cancel(timer_);
        all_.transfers_.remove(request_.handle);
        ::curl_easy_cleanup(request_.handle);
    }

    void end(CURLcode code) { probe_.done(result_of_web_request(request_, *probe_.target, code)); }

private:
    WebProbes& all_;
    const ProbeRequest probe_;
    WebRequest request_;
    io::Strand::Timer timer_{};
};

WebProbes::WebProbes(io::Strand& loop) : loop_{loop}, transfers_{loop} {
    transfers_.disable_multiplexing();
}

std::unique_ptr<Probe> WebProbes::start(ProbeRequest probe) {
    return std::make_unique<Transfer>(*this, std::move(probe));
}

}  // namespace drover::agent
