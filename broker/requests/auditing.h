#pragma once
#include <string_view>

#include "broker/audit/event.h"
#include "broker/requests/call.h"
#include "kafka/rights.h"

/// How requests and connections add events to the audit trail. Without a trail, nothing happens.
namespace broker {

audit::Client audit_client(const Call&);

/// Sets the event's time.
void record_audit_event(const Local&, audit::Event);

/// The call's client lacks the right to the resource of that name.
void audit_denial(const Call&, const kafka::Right&, std::string_view name);

/// A client that has the right to was refused a write to the audit topic.
void audit_refused_forgery(const Call&);

}  // namespace broker
