// See script_probes.hpp.
#include "agent/client/checks/script_probes.hpp"

#include <algorithm>
#include <mutex>

namespace drover::agent {
namespace {

constexpr unsigned script_helper_threads = 8;

}  // namespace

// What the loop, a helper and the driver's thread share.
struct ScriptProbes::Run {
    using Outcome = client::ProbeResult::Outcome;

    explicit Run(ProbeOrder told) : order{std::move(told)} {}

    void take_output(std::string_view more) {
        const std::lock_guard lock{mutex};
        output += more.substr(0, probe_output_bytes_max - output.size());
    }
    [[nodiscard]] std::string output_so_far() {
        const std::lock_guard lock{mutex};
        return output;
    }
    void end(const Result<int>& code) {
        if (!code) return order.done({Outcome::critical, 0, code.error().message});
        std::string told = output_so_far();
        if (told.empty() && *code != 0) told = "the script exited with " + std::to_string(*code);
        const Outcome failure = *code == 1 ? Outcome::warning : Outcome::critical;
        order.done({*code == 0 ? Outcome::passing : failure, 0, std::move(told)});
    }

    const ProbeOrder order;
    SocketLoop::Timer timer{};  // of the loop's thread
    std::mutex mutex;           // guards the three below
    std::string output;
    std::shared_ptr<drivers::ExecSession> session;
    bool is_over{};
};

class ScriptProbes::Script : public Probe {
public:
    Script(ScriptProbes& all, ProbeOrder order)
        : all_{all}, run_{std::make_shared<Run>(std::move(order))} {
        all_.helpers_.deliver([&all, run = run_] { all.begin(run); });
    }

    // Destroying a session kills its command, and waits for that.
    ~Script() override {
        all_.loop_.cancel(run_->timer);
        std::shared_ptr<drivers::ExecSession> session;
        {
            const std::lock_guard lock{run_->mutex};
            run_->is_over = true;
            session.swap(run_->session);
        }
        if (session) all_.helpers_.deliver([last_owner = std::move(session)] {});
    }

private:
    ScriptProbes& all_;
    const std::shared_ptr<Run> run_;
};

ScriptProbes::ScriptProbes(SocketLoop& loop, Prober::Exec exec)
    : loop_{loop}, exec_{std::move(exec)}, helpers_{{.threads = script_helper_threads}} {}

std::unique_ptr<Probe> ScriptProbes::start(ProbeOrder order) {
    return std::make_unique<Script>(*this, std::move(order));
}

// On a helper's thread.
void ScriptProbes::begin(const std::shared_ptr<Run>& run) {
    loop_.post([this, run] {
        run->timer = loop_.after(run->order.timeout(), [run] {
            run->end(fail(Errc::timed_out, "the script timed out\n" + run->output_so_far()));
        });
    });
    const auto on_end = [this, run](const Result<int>& code) {
        loop_.post([run, code] { run->end(code); });
    };
    const client::CheckTarget& target = *run->order.target;
    drivers::ExecCommand command{{target.check.command()}};
    command.arguments.insert(command.arguments.end(), target.check.args().begin(),
                             target.check.args().end());
    auto session =
        exec_(target.allocation, target.task, command,
              {[run](std::string_view output, bool) { run->take_output(output); }, on_end});
    if (!session) return on_end(tl::unexpected{session.error()});
    (*session)->close_input();
    const std::lock_guard lock{run->mutex};
    if (!run->is_over) run->session = std::move(*session);
}

}  // namespace drover::agent
