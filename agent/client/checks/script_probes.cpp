#include "agent/client/checks/script_probes.hpp"

#include <algorithm>
#include <atomic>

namespace drover::agent {
namespace {

constexpr unsigned script_helper_threads = 8;

}  // namespace

// The state of one script. Only the loop changes it, apart from `output_bytes`.
struct ScriptProbes::Run {
    using Outcome = client::ProbeResult::Outcome;

    explicit Run(ProbeRequest received) : request{std::move(received)} {}

    void end(const Result<int>& code) {
        if (!code) return request.done({Outcome::critical, 0, code.error().message});
        std::string received = output;
        if (received.empty() && *code != 0)
            received = "the script exited with " + std::to_string(*code);
        const Outcome failure = *code == 1 ? Outcome::warning : Outcome::critical;
        request.done({*code == 0 ? Outcome::passing : failure, 0, std::move(received)});
    }

    const ProbeRequest request;
    io::Strand::Timer timer{};
    std::atomic<std::size_t> output_bytes{};
    std::string output;
    std::shared_ptr<drivers::ExecSession> session;
    bool is_over{};
};

class ScriptProbes::Script : public Probe {
public:
    Script(ScriptProbes& all, ProbeRequest request)
        : all_{all}, run_{std::make_shared<Run>(std::move(request))} {
        all_.helpers_.deliver([&all, run = run_] { all.begin(run); });
    }

    ~Script() override {
        all_.loop_.cancel(run_->timer);
        run_->is_over = true;
        all_.end_session(*run_);
    }

private:
    ScriptProbes& all_;
    const std::shared_ptr<Run> run_;
};

ScriptProbes::ScriptProbes(io::Strand& loop, Prober::Exec exec)
    : loop_{loop}, exec_{std::move(exec)}, helpers_{{.threads = script_helper_threads}} {}

std::unique_ptr<Probe> ScriptProbes::start(ProbeRequest request) {
    return std::make_unique<Script>(*this, std::move(request));
}

// This runs on a helper thread.
void ScriptProbes::begin(const std::shared_ptr<Run>& run) {
    loop_.post([this, run] {
        run->timer = loop_.after(run->request.timeout(), [run] {
            run->end(fail(Errc::timed_out, "the script timed out\n" + run->output));
        });
    });
    const auto on_end = [this, run](const Result<int>& code) {
        loop_.post([run, code] { run->end(code); });
    };
    const client::CheckTarget& target = *run->request.target;
    drivers::ExecCommand command{{target.check.command()}};
    command.arguments.insert(command.arguments.end(), target.check.args().begin(),
                             target.check.args().end());
    const auto on_output = [this, run](std::string_view output, bool) {
        if (run->output_bytes.fetch_add(output.size()) >= probe_output_bytes_max) return;
        loop_.post([run, more = std::string{output.substr(0, probe_output_bytes_max)}] {
            run->output += more;
        });
    };
    auto begun = exec_(target.allocation, target.task, command, {on_output, on_end});
    if (!begun) return on_end(tl::unexpected{begun.error()});
    (*begun)->close_input();
    loop_.post([this, run, session = std::shared_ptr{std::move(*begun)}]() mutable {
        run->session = std::move(session);
        if (run->is_over) end_session(*run);
    });
}

// The session is destroyed on a helper thread, because its destructor kills the command and waits
// for it.
void ScriptProbes::end_session(Run& run) {
    if (run.session) helpers_.deliver([last_owner = std::move(run.session)] {});
}

}  // namespace drover::agent
