// `tls`: creates a CA and a cluster's certificates as files in the current directory.
#include <algorithm>
#include <cctype>
#include <filesystem>
#include <functional>
#include <iostream>

#include "agent/cli/commands/tables.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/base/numbers.hpp"
#include "engine/base/strings.hpp"
#include "engine/hcl/encoding.hpp"
#include "io/disk/durable_file.hpp"
#include "io/disk/whole_file.hpp"
#include "io/runtime/clock.hpp"
#include "io/tls/certificate_authority.hpp"

namespace drover::agent::cli {
namespace certificates {
namespace {

namespace fs = std::filesystem;
using Names = std::vector<std::string>;

constexpr std::size_t pem_bytes_max = std::size_t{4} << 20;
constexpr int days_max = 36500;

std::chrono::days validity(const Flags& flags, const std::string& absent) {
    const std::string given = flags.value_or("days", absent);
    const int days = parse_number<int>(given).value_or(0);
    if (days >= 1 && days <= days_max) return std::chrono::days{days};
    throw CommandError{"-days \"" + given + "\": write a whole number from 1 to " +
                       std::to_string(days_max)};
}

// Returns a flag's value after checking that it is safe in a DNS name and in a file name.
std::string name_part(const Flags& flags, const std::string& flag, const char* absent) {
    const std::string given = flags.value_or(flag, absent);
    const auto fits = [](unsigned char one) {
        return std::isalnum(one) != 0 || one == '-' || one == '_' || one == '.';
    };
    if (!given.empty() && std::ranges::all_of(given, fits)) return given;
    throw CommandError{"-" + flag + " \"" + given + "\": write letters, digits, dots, - and _"};
}

void add_once(Names& names, const std::string& name) {
    if (std::ranges::count(names, name) == 0) names.push_back(name);
}

Result<std::string> read_pem(const std::string& file) {
    const auto bytes = io::read_whole_file(file, pem_bytes_max);
    if (!bytes) return bytes;
    auto pem = hcl::utf8_text(*bytes);
    if (!pem) return fail(Errc::invalid_argument, file + ": " + pem.error());
    return std::move(*pem);
}

io::Certificate first_in(const std::string& file, const std::string& pem) {
    return or_fail(io::read_certificates(pem), file).front();
}

// Writes STEM.pem and STEM-key.pem. Never overwrites a file, because a lost key is unrecoverable.
void write_pair(const std::string& stem, const io::KeyPair& pair) {
    std::error_code error;
    const fs::path certificate = fs::absolute(stem + ".pem", error);
    const fs::path key = fs::absolute(stem + "-key.pem", error);
    for (const fs::path& file : {certificate, key}) {
        if (fs::exists(fs::symlink_status(file, error))) {
            throw CommandError{"'" + file.filename().string() +
                               "' already exists; move it away, or use another directory"};
        }
    }
    or_fail(io::write_file_durably(key, pair.key));
    or_fail(io::write_file_durably(certificate, pair.certificate));
    fs::permissions(certificate, fs::perms::group_read | fs::perms::others_read,
                    fs::perm_options::add, error);
}

io::Subject authority_subject(const Flags& flags) {
    const auto seed = or_fail(io::entropy_seed());
    io::Subject subject;
    // Each CA gets a unique name, because the old and the new CA are both trusted during a
    // rotation.
    subject.common_name = "Drover Agent CA " + std::to_string(seed);
    for (const auto& [flag, target] :
         {std::pair{"common-name", &subject.common_name}, std::pair{"country", &subject.country},
          std::pair{"province", &subject.province}, std::pair{"locality", &subject.locality},
          std::pair{"street-address", &subject.street_address},
          std::pair{"postal-code", &subject.postal_code},
          std::pair{"organization", &subject.organization},
          std::pair{"organizational-unit", &subject.organizational_unit}}) {
        *target = flags.value_or(flag, *target);
        if (target->size() > 64)
            throw CommandError{"-" + std::string{flag} + ": write at most 64 bytes"};
    }
    if (subject.common_name.empty()) throw CommandError{"-common-name is empty"};
    if (!subject.country.empty() && subject.country.size() != 2)
        throw CommandError{"-country \"" + subject.country + "\": write two letters, such as US"};
    return subject;
}

void create_authority(const Flags& flags) {
    const std::string domain = name_part(flags, "domain", "nomad");
    const std::chrono::days valid = validity(flags, "1825");
    const io::Subject subject = authority_subject(flags);
    Names domains;
    if (flags.on("name-constraint")) {
        for (const auto& one : Names{domain, "localhost", "nomad"}) add_once(domains, one);
        for (const auto& one : flags.values("additional-domain")) add_once(domains, one);
    } else if (flags.value("additional-domain") != nullptr) {
        throw CommandError{"-additional-domain needs -name-constraint"};
    }
    const auto made = or_fail(io::make_authority({subject, valid, domains}, io::wall_now()));
    const std::string stem = domain + "-agent-ca";
    write_pair(stem, made);
    std::cout << "==> CA certificate saved to: " << stem << ".pem\n"
              << "==> CA certificate key saved to: " << stem << "-key.pem\n";
}

// Fails if agents would reject the requested certificate when this CA signs it.
void check_authority(const std::string& file, const std::string& pem,
                     const io::CertificateSpec& spec) {
    const io::Certificate authority = first_in(file, pem);
    const auto refusal = [&](const std::string& why) {
        return CommandError{"-ca " + file + ": " + why};
    };
    const Duration left = authority.ends - io::wall_now();
    if (!authority.is_authority) throw refusal("is not the certificate of a CA");
    if (left <= Duration::zero()) throw refusal("has expired; `drover tls ca create` makes a CA");
    const Names domains = io::permitted_domains(pem);
    for (const auto& name : spec.dns_names) {
        const auto covers = [&](const std::string& domain) {
            return name == domain ||
                   name.ends_with(domain.starts_with('.') ? domain : "." + domain);
        };
        if (!domains.empty() && std::ranges::none_of(domains, covers))
            throw refusal("may not sign for " + name + "; `drover tls ca info` lists its domains");
    }
    if (left < spec.valid) {
        std::cerr << "Warning: the CA expires at " << time_text(authority.ends.value())
                  << ", after which the new certificate is invalid too\n";
    }
}

io::KeyPair sign(const Flags& flags, const std::string& domain, const io::CertificateSpec& spec) {
    const std::string ca_file = flags.value_or("ca", domain + "-agent-ca.pem");
    const std::string key_file = flags.value_or("key", domain + "-agent-ca-key.pem");
    const auto ca = read_pem(ca_file), key = read_pem(key_file);
    if (!ca || !key) {
        throw CommandError{
            (ca ? key : ca).error().message +
            "; name the CA with -ca and -key, or make one with `drover tls ca create`"};
    }
    check_authority(ca_file, *ca, spec);
    std::cout << "==> Using CA file " << ca_file << " and CA key " << key_file << "\n";
    return or_fail(io::sign_certificate({*ca, *key}, spec, io::wall_now()));
}

void create_certificate(const Flags& flags) {
    Names roles{"server", "client", "cli"};
    std::erase_if(roles, [&](const std::string& role) { return !flags.on(role); });
    if (roles.size() != 1) throw CommandError{"Please provide either -server, -client, or -cli"};
    const std::string& role = roles.front();
    const std::string domain = name_part(flags, "domain", "nomad");
    const std::string region = name_part(flags, "region", "global");
    const std::chrono::days valid = validity(flags, "365");
    io::CertificateSpec spec{.common_name = role + "." + region + "." + domain,
                             .dns_names = flags.values("additional-dnsname"),
                             .addresses = flags.values("additional-ipaddress"),
                             .valid = valid,
                             .for_listening = role != "cli"};
    // Agents always verify the name in the domain "nomad", regardless of -domain.
    for (const auto& name : Names{spec.common_name, role + "." + region + ".nomad", "localhost"})
        add_once(spec.dns_names, name);
    if (spec.for_listening) add_once(spec.addresses, "127.0.0.1");
    const io::KeyPair made = sign(flags, domain, spec);
    const std::string stem = region + "-" + role + "-" + domain;
    write_pair(stem, made);
    const char* const whose = role == "server" ? "Server" : role == "client" ? "Client" : "Cli";
    std::cout << "==> " << whose << " Certificate saved to " << stem << ".pem\n"
              << "==> " << (role == "cli" ? "CLI" : whose) << " Certificate key saved to " << stem
              << "-key.pem\n";
    if (role == "server") {
        std::cerr << "Warning: this key lets its holder act as a server and read every token and "
                     "variable. Copy it to servers only.\n";
    }
}

std::string bracketed(const Names& names) { return "[" + joined(names, " ") + "]"; }

void show(const std::string& file, bool as_authority) {
    const auto pem = or_fail(read_pem(file));
    const io::Certificate shown = first_in(file, pem);
    if (as_authority && !shown.is_authority)
        throw CommandError{file +
                           ": is not the certificate of a CA; `drover tls cert info` shows it"};
    std::vector<Row> facts{{"Serial Number", shown.serial},
                           {"Issuer CN", shown.issuer},
                           {"Common Name", shown.name},
                           {"Expiry Date", time_text(shown.ends.value())}};
    if (as_authority) {
        facts.push_back({"Permitted DNS Domains", bracketed(io::permitted_domains(pem))});
    } else {
        facts.push_back({"DNS Names", bracketed(shown.dns_names)});
        facts.push_back({"IP Addresses", bracketed(shown.addresses)});
    }
    std::cout << columns(facts);
}

int exit_code_of(const std::function<void()>& action) {
    in_context("Error", action);
    return 0;
}

int ca_create(const Invocation& given) {
    return exit_code_of([&] { create_authority(given.flags); });
}

int ca_info(const Invocation& given) {
    return exit_code_of([&] { show(given.arguments().front(), true); });
}

int cert_create(const Invocation& given) {
    return exit_code_of([&] { create_certificate(given.flags); });
}

int cert_info(const Invocation& given) {
    return exit_code_of([&] { show(given.arguments().front(), false); });
}

}  // namespace
}  // namespace certificates

std::vector<Command> tls_commands() {
    return {
        {.names = {"tls ca create"},
         .summary = "Create a certificate authority (CA)",
         .help = "The command writes DOMAIN-agent-ca.pem and DOMAIN-agent-ca-key.pem to the "
                 "current directory. Copy the CA certificate to every agent. No agent needs the "
                 "CA's private key.",
         .flags = {{"days", true, "validity of the CA in days (default 1825)"},
                   {"domain", true, "domain of the cluster (default nomad)"},
                   {"name-constraint", false,
                    "restrict the CA to names under -domain, nomad and localhost"},
                   {"additional-domain", true,
                    "additional domain that -name-constraint allows; repeatable"},
                   {"common-name", true,
                    "common name of the CA (default: \"Drover Agent CA\" and a random number)"},
                   {"country", true, "two-letter country code of the CA"},
                   {"province", true, "province of the CA"},
                   {"locality", true, "locality of the CA"},
                   {"street-address", true, "street address of the CA"},
                   {"postal-code", true, "postal code of the CA"},
                   {"organization", true, "organization of the CA"},
                   {"organizational-unit", true, "organizational unit of the CA"}},
         .run = certificates::ca_create,
         .uses_api = false},
        {.names = {"tls ca info"},
         .usage = "<CA file>",
         .summary = "Show a certificate authority",
         .run = certificates::ca_info,
         .uses_api = false},
        {.names = {"tls cert create"},
         .summary = "Create a certificate for servers, clients or the CLI",
         .help = "The command writes REGION-ROLE-DOMAIN.pem and REGION-ROLE-DOMAIN-key.pem to the "
                 "current directory. The certificate is valid for ROLE.REGION.DOMAIN and "
                 "localhost. Server and client certificates are also valid for 127.0.0.1.",
         .flags = {{"server", false, "create a server certificate"},
                   {"client", false, "create a client certificate"},
                   {"cli", false, "create a CLI certificate"},
                   {"region", true, "region of the agents (default global)"},
                   {"domain", true, "domain of the cluster (default nomad)"},
                   {"days", true, "validity of the certificate in days (default 365)"},
                   {"ca", true, "certificate of the CA (default DOMAIN-agent-ca.pem)"},
                   {"key", true, "key of the CA (default DOMAIN-agent-ca-key.pem)"},
                   {"additional-dnsname", true,
                    "additional DNS name for the certificate; repeatable"},
                   {"additional-ipaddress", true,
                    "additional IP address for the certificate; repeatable"}},
         .run = certificates::cert_create,
         .uses_api = false},
        {.names = {"tls cert info"},
         .usage = "<certificate file>",
         .summary = "Show a certificate",
         .run = certificates::cert_info,
         .uses_api = false},
    };
}

}  // namespace drover::agent::cli
