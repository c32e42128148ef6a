#include "agent/rpc/certificate.hpp"

#include <algorithm>
#include <utility>

#include "agent/config/tls.hpp"
#include "agent/log/log.hpp"
#include "engine/schema/json/json_text.hpp"
#include "io/runtime/clock.hpp"
#include "io/tls/verify_chain.hpp"

namespace drover::agent {
namespace {

constexpr Duration expiry_notice = std::chrono::days{30};

bool is_valid_at(const io::Certificate& certificate, WallTime now) {
    return certificate.begins.value() <= now.value() && now.value() < certificate.ends.value();
}

bool has_use(const io::Certificate& certificate, const std::string& use) {
    return certificate.uses.empty() || std::ranges::count(certificate.uses, use) != 0;
}

// The chain is checked only for RPC between agents. HTTPS callers may trust a different CA than
// this agent does.
std::string chain_warning(const TlsBlock& tls, const io::Credentials& credentials) {
    const std::string why = tls.rpc ? io::verify_own_chain(credentials) : "";
    if (why.empty()) return {};
    return "tls.cert_file " + tls.cert_file + " does not chain to a CA in tls.ca_file " +
           tls.ca_file + " (" + why +
           "), so agents with that CA file refuse it; append the intermediate CAs to the first "
           "file, or add its CA to the second";
}

}  // namespace

std::optional<std::string> validity_warning(const io::Certificate& certificate, WallTime now) {
    if (now.value() < certificate.begins.value()) {
        return "is not valid before " + schema::rfc3339_text(certificate.begins.value()) +
               "; check this machine's clock";
    }
    const Duration left = certificate.ends - now;
    const std::string end = schema::rfc3339_text(certificate.ends.value());
    if (left <= Duration::zero()) return "has expired at " + end;
    if (left > std::min(expiry_notice, (certificate.ends - certificate.begins) / 3))
        return std::nullopt;
    return "expires at " + end;
}

Result<std::unique_ptr<AgentCertificate>> AgentCertificate::load(const Config& config,
                                                                 const PeerRights& rights,
                                                                 Poller& poller) {
    std::unique_ptr<AgentCertificate> own{new AgentCertificate{config, rights}};
    auto credentials = read_credentials(config, rights);
    if (!credentials) return tl::unexpected{credentials.error()};
    own->credentials_ = std::move(*credentials);
    if (const auto warning = chain_warning(config.security.tls, *own->credentials_);
        !warning.empty())
        log(LogLevel::warn, "tls", warning);
    own->watch_ = poller.begin([raw = own.get()] { return std::optional{raw->warn_of_expiry()}; });
    return own;
}

Result<std::shared_ptr<io::Credentials>> read_credentials(const Config& config,
                                                          const PeerRights& rights) {
    const TlsBlock& tls = config.security.tls;
    auto loaded =
        io::Credentials::load({tls.ca_file, "", tls.cert_file, tls.key_file}, rules_of(tls));
    if (!loaded) return fail(Errc::invalid_argument, "tls: " + loaded.error().message);
    const bool is_server = config.server.enabled;
    const auto unfit = [&](const std::string& why) {
        return fail(Errc::invalid_argument, "tls.cert_file " + tls.cert_file + ": " + why +
                                                "; `drover tls cert create " +
                                                (is_server ? "-server" : "-client") + " -region " +
                                                config.region + "` makes one for this agent");
    };
    io::Peer self;
    self.certificate = (*loaded)->certificates().front();
    if (tls.rpc) {
        const auto named =
            rights.check(self, is_server ? PeerAction::answer_dial : PeerAction::connect);
        if (!named) return unfit(named.error().message);
        if (!has_use(*self.certificate, "TLS Web Client Authentication"))
            return unfit("its extended key usage lacks clientAuth");
    }
    if ((tls.http || is_server) && !has_use(*self.certificate, "TLS Web Server Authentication"))
        return unfit("its extended key usage lacks serverAuth");
    return loaded;
}

// The files are read twice: once to validate them, and once to put them into use.
Result<void> AgentCertificate::replace() {
    const auto candidate = read_credentials(config_, rights_);
    if (!candidate) return tl::unexpected{candidate.error()};
    const io::Certificate next = (*candidate)->certificates().front();
    const WallTime now = io::wall_now();
    if (!is_valid_at(next, now) && is_valid_at(credentials_->certificates().front(), now)) {
        return fail(Errc::invalid_argument, "tls.cert_file " + config_.security.tls.cert_file +
                                                " " + validity_warning(next, now).value_or(""));
    }
    const TlsBlock& tls = config_.security.tls;
    const std::string warning = chain_warning(tls, **candidate);
    if (!warning.empty() && chain_warning(tls, *credentials_).empty())
        return fail(Errc::invalid_argument, warning);
    return credentials_->reload();
}

void AgentCertificate::reload() {
    if (const auto replaced = replace(); !replaced) {
        return log(LogLevel::error, "tls",
                   "the earlier certificates stay in use: " + replaced.error().message);
    }
    const io::Certificate own = credentials_->certificates().front();
    log(LogLevel::info, "tls",
        "new connections use the certificate of \"" + own.name + "\" with serial number " +
            own.serial + ", valid until " + schema::rfc3339_text(own.ends.value()));
    watch_->soon();
}

Duration AgentCertificate::warn_of_expiry() const {
    constexpr Duration hour = std::chrono::hours{1}, day = std::chrono::days{1};
    const TlsBlock& tls = config_.security.tls;
    const std::vector<io::Certificate> all = credentials_->certificates();
    const WallTime now = io::wall_now();
    Duration pause = day;
    for (const io::Certificate& one : all) {
        if (one.ends - now < 3 * day) pause = hour;
        const auto problem = validity_warning(one, now);
        if (!problem) continue;
        log(is_valid_at(one, now) ? LogLevel::warn : LogLevel::error, "tls",
            "the certificate of \"" + one.name + "\" in " +
                (&one == all.data() ? tls.cert_file : tls.ca_file) + " " + *problem +
                ". New connections need a valid one: replace the file and send the agent SIGHUP");
    }
    return pause;
}

}  // namespace drover::agent
