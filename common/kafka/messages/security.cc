#include "common/kafka/codec.h"
#include "common/kafka/messages/alter_client_quotas.h"
#include "common/kafka/messages/alter_user_scram_credentials.h"
#include "common/kafka/messages/create_acls.h"
#include "common/kafka/messages/create_delegation_token.h"
#include "common/kafka/messages/delete_acls.h"
#include "common/kafka/messages/describe_acls.h"
#include "common/kafka/messages/describe_client_quotas.h"
#include "common/kafka/messages/describe_delegation_token.h"
#include "common/kafka/messages/describe_user_scram_credentials.h"
#include "common/kafka/messages/expire_delegation_token.h"
#include "common/kafka/messages/renew_delegation_token.h"
#include "common/kafka/messages/sasl_authenticate.h"
#include "common/kafka/messages/sasl_handshake.h"

namespace kafka {

MOLDAU_WIRE(SaslHandshakeRequest);
MOLDAU_WIRE(SaslHandshakeResponse);
MOLDAU_WIRE(SaslAuthenticateRequest);
MOLDAU_WIRE(SaslAuthenticateResponse);
MOLDAU_WIRE(DescribeAclsRequest);
MOLDAU_WIRE(DescribeAclsResponse);
MOLDAU_WIRE(CreateAclsRequest);
MOLDAU_WIRE(CreateAclsResponse);
MOLDAU_WIRE(DeleteAclsRequest);
MOLDAU_WIRE(DeleteAclsResponse);
MOLDAU_WIRE(CreateDelegationTokenRequest);
MOLDAU_WIRE(CreateDelegationTokenResponse);
MOLDAU_WIRE(RenewDelegationTokenRequest);
MOLDAU_WIRE(RenewDelegationTokenResponse);
MOLDAU_WIRE(ExpireDelegationTokenRequest);
MOLDAU_WIRE(ExpireDelegationTokenResponse);
MOLDAU_WIRE(DescribeDelegationTokenRequest);
MOLDAU_WIRE(DescribeDelegationTokenResponse);
MOLDAU_WIRE(DescribeClientQuotasRequest);
MOLDAU_WIRE(DescribeClientQuotasResponse);
MOLDAU_WIRE(DescribeUserScramCredentialsRequest);
MOLDAU_WIRE(DescribeUserScramCredentialsResponse);
MOLDAU_WIRE(AlterClientQuotasRequest);
MOLDAU_WIRE(AlterClientQuotasResponse);
MOLDAU_WIRE(AlterUserScramCredentialsRequest);
MOLDAU_WIRE(AlterUserScramCredentialsResponse);

}  // namespace kafka
